package io.omnipaxos.spring.test;

import io.omnipaxos.internal.spring.node.AbstractLifecycle;
import io.omnipaxos.internal.spring.node.BeanLeadership;
import io.omnipaxos.internal.spring.node.NodeCandidacy;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig.Mode;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig.Storage;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextStartedEvent;

/**
 * Lets a single node continue as it was when Spring's test cache paused its context. To the node that is an outage: it would run or
 * report the times in between during the next test, which could also begin before the node has its names again.
 */
final class ContextPause extends AbstractLifecycle implements ApplicationListener<ApplicationContextEvent> {

    static final String BEAN_NAME = "omniPaxosTestContextPause";

    private static final Logger LOGGER = LoggerFactory.getLogger(ContextPause.class);

    private final ConfigurableApplicationContext context;

    private volatile boolean closing;
    private volatile List<String> pausedJobs = List.of();
    private volatile List<String> heldNames = List.of();

    ContextPause(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Within a phase, a dependent bean stops first, so the node still leads then. */
    @Override
    public void start() {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String candidacy : beans.getBeanNamesForType(NodeCandidacy.class, false, false)) {
            beans.registerDependentBean(candidacy, BEAN_NAME);
            super.start();
        }
    }

    @Override
    public void stop() {
        super.stop();
        BeanLeadership leadership =
                context.getBeanProvider(BeanLeadership.class).getIfUnique();
        if (closing || leadership == null || !leadership.isLeader() || !LeaderBeforeTests.isAlone(context)) {
            return;
        }
        Leaderships names = context.getBean(Leaderships.class);
        heldNames = names.status().stream()
                .map(NameStatus::name)
                .filter(name ->
                        names.find(name).filter(named -> named.isLeader()).isPresent())
                .toList();
        // The cache closes a paused context without resuming it, so a stored pause would never end.
        OmniPaxosConfig properties = context.getBean(OmniPaxosConfig.class);
        if (properties.mode() != Mode.EMBEDDED || properties.storage().type() != Storage.Type.MEMORY) {
            return;
        }
        context.getBeanProvider(ScheduledJobs.class).ifUnique(jobs -> {
            pausedJobs = jobs.all().stream()
                    .filter(job -> job.recorded() && !job.paused())
                    .map(JobStatus::name)
                    .toList();
            operate(ScheduledJobs::pause);
        });
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (event.getApplicationContext() != context) {
            return;
        }
        closing |= event instanceof ContextClosedEvent;
        if (event instanceof ContextStartedEvent && !(pausedJobs.isEmpty() && heldNames.isEmpty())) {
            BeanLeadership leadership = context.getBean(BeanLeadership.class);
            leadership.awaitFirstLeader();
            Leaderships names = context.getBean(Leaderships.class);
            heldNames.forEach(name -> leadership.awaitFirstHolder(name, names.get(name)));
            operate(ScheduledJobs::resume);
            pausedJobs = List.of();
            heldNames = List.of();
        }
    }

    private void operate(BiFunction<ScheduledJobs, String, CompletableFuture<Void>> operation) {
        for (String job : pausedJobs) {
            try {
                operation.apply(context.getBean(ScheduledJobs.class), job).join();
            } catch (RuntimeException failure) {
                LOGGER.warn("Could not pause or resume the job {} with its test context", job, failure);
            }
        }
    }
}
