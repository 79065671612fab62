package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.jobs.context.JobSchedulingPostProcessor;
import io.omnipaxos.internal.jobs.shedlock.AdoptionSettings;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.internal.spring.node.BeanLeadership;
import io.omnipaxos.leadership.Leadership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** Warns at startup of leader-only scheduled methods that have not become jobs, and so cannot be reported as overdue. */
final class UnscheduledJobsCheck implements ApplicationListener<ContextRefreshedEvent> {

    private static final Logger LOGGER = LoggerFactory.getLogger(UnscheduledJobsCheck.class);

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beanFactory;
    private final LeaderOnlyRules rules = new LeaderOnlyRules();

    UnscheduledJobsCheck(ConfigurableApplicationContext context) {
        this.context = context;
        this.beanFactory = context.getBeanFactory();
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        // A test that replaces the leadership calls its jobs itself.
        if (!event.getApplicationContext().equals(context)
                || !(beanFactory.getBeanProvider(Leadership.class).getIfUnique() instanceof BeanLeadership)) {
            return;
        }
        List<String> all = new ArrayList<>();
        List<String> lazy = new ArrayList<>();
        OwnAnnotations.beansIn(beanFactory).forEach((bean, type) -> {
            List<String> jobs = jobsOf(bean, type);
            all.addAll(jobs);
            if (!jobs.isEmpty() && beanFactory.isSingleton(bean) && !beanFactory.containsSingleton(bean)) {
                lazy.addAll(jobs);
            }
        });
        List<String> processors =
                List.of(beanFactory.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false));
        List<String> foreign = processors.stream()
                .filter(name -> !beanFactory.isTypeMatch(name, JobSchedulingPostProcessor.class))
                .toList();
        if (!all.isEmpty() && !foreign.isEmpty()) {
            LOGGER.warn(
                    "The jobs {} have no run records and no timeouts, because the application defines its own processor for"
                            + " @Scheduled: {}. Remove that bean, and use @EnableScheduling",
                    all,
                    foreign);
        }
        if (!foreign.isEmpty() && AdoptionSettings.isEnabled(context.getEnvironment())) {
            LOGGER.warn(
                    "{} has no effect, because the application defines its own processor for @Scheduled: {}. Remove that"
                            + " bean, and use @EnableScheduling",
                    AdoptionSettings.ENABLED,
                    foreign);
        }
        if (!all.isEmpty() && processors.isEmpty()) {
            LOGGER.atLevel(isSwitchedOffByCondition() ? Level.INFO : Level.WARN)
                    .log(
                            "The jobs {} do not run on this node, because scheduling is not enabled. Add @EnableScheduling to"
                                    + " a configuration class. If only some nodes run jobs, use @LeaderOnly(name = \"...\")",
                            all);
        } else if (!lazy.isEmpty()) {
            LOGGER.warn(
                    "The jobs {} do not run on this node until their lazy beans are created. Annotate those beans with"
                            + " @Lazy(false)",
                    lazy);
        }
    }

    private List<String> jobsOf(String bean, Class<?> type) {
        return rules.scheduled(type).stream()
                .filter(method -> method.isOn(new EmbeddedValueResolver(beanFactory)))
                .map(method -> bean + "." + method.method().getName())
                .sorted()
                .toList();
    }

    /** Whether a class of the application has {@code @EnableScheduling}, and a condition such as a property has left it out. */
    private boolean isSwitchedOffByCondition() {
        MetadataReaderFactory classes = new SimpleMetadataReaderFactory(context);
        return ConditionEvaluationReport.get(beanFactory).getConditionAndOutcomesBySource().entrySet().stream()
                .filter(source -> !source.getValue().isFullMatch())
                .map(source -> source.getKey())
                .filter(source -> !source.contains("#") && !source.startsWith("org.springframework."))
                .anyMatch(source -> enablesScheduling(classes, source));
    }

    private static boolean enablesScheduling(MetadataReaderFactory classes, String type) {
        try {
            return classes.getMetadataReader(type)
                    .getAnnotationMetadata()
                    .isAnnotated(EnableScheduling.class.getName());
        } catch (IOException unreadable) {
            return false;
        }
    }
}
