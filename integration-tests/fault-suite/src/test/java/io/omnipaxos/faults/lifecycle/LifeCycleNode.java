package io.omnipaxos.faults.lifecycle;

import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderLifecycle;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.NamedLeaderElectedEvent;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Prints what its work does. Profiles select the work, and {@code named} gives it a name. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
class LifeCycleNode {

    static final String PREFIX = "EVENT ";
    private static final String NAME = "feed";

    public static void main(String[] arguments) {
        SpringApplication.run(LifeCycleNode.class, arguments);
    }

    static void report(String event) {
        System.out.println(PREFIX + ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) + " " + event);
    }

    /** Works for nearly three seconds. It takes steps, so that a pause of the process does not count. */
    static void work(String kind) {
        report(kind + " began");
        try {
            for (int step = 0; step < 28; step++) {
                Thread.sleep(100);
            }
            report(kind + " finished");
        } catch (InterruptedException interrupted) {
            report(kind + " interrupted");
            Thread.currentThread().interrupt();
        }
    }

    @RestController
    static class Control implements ApplicationRunner {

        private final CountDownLatch loaded = new CountDownLatch(1);
        private final Leadership leadership;
        private final ApplicationContext context;
        private final Environment environment;

        Control(ApplicationContext context, Environment environment) {
            this.leadership = environment.matchesProfiles("named")
                    ? context.getBean(Leaderships.class).get(NAME)
                    : context.getBean(Leadership.class);
            this.context = context;
            this.environment = environment;
        }

        @Override
        public void run(ApplicationArguments arguments) throws InterruptedException {
            Thread observer = new Thread(this::observe);
            observer.setDaemon(true);
            observer.start();
            report("runner began");
            if (environment.containsProperty("work.cold")) {
                loaded.await();
            }
        }

        private void observe() {
            boolean led = false;
            while (true) {
                if (led != leadership.isLeader()) {
                    led = !led;
                    report("isLeader " + led);
                }
                LockSupport.parkNanos(5_000_000);
            }
        }

        @PostMapping("/load")
        void load() {
            loaded.countDown();
        }

        @PostMapping("/transfer/{pid}")
        String transfer(@PathVariable("pid") long pid) {
            try {
                return String.valueOf((pid == 0 ? leadership.resign() : leadership.transferTo(pid)).join());
            } catch (CompletionException failure) {
                // In database mode, the leader learns of a replica that has just started with its next poll.
                if (failure.getCause() instanceof IllegalArgumentException unknown) {
                    return unknown.getMessage();
                }
                throw failure;
            }
        }

        @PostMapping("/call")
        void call() {
            context.getBean(AllKinds.class).call();
        }

        @PostMapping("/pid")
        String pid() {
            return String.valueOf(context.getBean(RestartableNode.class)
                    .status()
                    .orElseThrow()
                    .pid());
        }

        @EventListener({LeaderElectedEvent.class, NamedLeaderElectedEvent.class})
        void elected(Object event) {
            if (environment.matchesProfiles("named") == event instanceof NamedLeaderElectedEvent) {
                report("elected");
            }
        }
    }

    abstract static class AllKinds {

        @Autowired
        private TransactionTemplate transactions;

        void elected() throws InterruptedException {
            report("callback began");
            Thread.sleep(1500);
            report("callback finished");
        }

        void revoked() {
            report("callback revoked");
        }

        void task() {
            transactions.executeWithoutResult(status -> {});
            try {
                while (!Thread.currentThread().isInterrupted()) {
                    transactions.executeWithoutResult(status -> work("task"));
                }
            } finally {
                // After a pause, the unit's commit is refused.
                report("task ended");
            }
        }

        void job() {
            work("job");
        }

        void call() {
            work("call");
        }
    }

    @Component
    @Profile("all-kinds & !named")
    static class AllKindsOfCluster extends AllKinds {

        @Override
        @OnLeaderElected
        void elected() throws InterruptedException {
            super.elected();
        }

        @Override
        @OnLeaderRevoked(stopsWork = true)
        void revoked() {
            super.revoked();
        }

        @Override
        @WhileLeader
        void task() {
            super.task();
        }

        @Override
        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        void job() {
            super.job();
        }

        @Override
        @LeaderOnly
        void call() {
            super.call();
        }
    }

    @Component
    @Profile("all-kinds & named")
    static class AllKindsOfName extends AllKinds {

        @Override
        @OnLeaderElected(name = NAME)
        void elected() throws InterruptedException {
            super.elected();
        }

        @Override
        @OnLeaderRevoked(name = NAME, stopsWork = true)
        void revoked() {
            super.revoked();
        }

        @Override
        @WhileLeader(name = NAME)
        void task() {
            super.task();
        }

        @Override
        @LeaderOnly(name = NAME)
        @Scheduled(cron = "* * * * * *")
        void job() {
            super.job();
        }

        @Override
        @LeaderOnly(name = NAME)
        void call() {
            super.call();
        }
    }

    abstract static class Feed implements SmartLifecycle {

        private volatile boolean running;

        @Override
        public void start() {
            running = true;
            report("lifecycle began");
        }

        @Override
        public void stop() {
            running = false;
            report("lifecycle ended");
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @Component
    @Profile("all-kinds & !named")
    @LeaderLifecycle
    static class FeedOfCluster extends Feed {}

    @Component
    @Profile("all-kinds & named")
    @LeaderLifecycle(name = NAME)
    static class FeedOfName extends Feed {}

    abstract static class Sender {

        final RestClient client = RestClient.create();

        @Autowired
        JdbcTemplate jdbc;

        @Autowired
        TransactionTemplate transactions;

        @Value("${work.target}")
        String target;

        List<Long> oldestRows() {
            return jdbc.queryForList("select id from outbox order by id limit 100", Long.class);
        }

        void send(long id) {
            client.post().uri(target + id).retrieve().toBodilessEntity();
        }

        void move(long id) {
            send(id);
            jdbc.update("delete from outbox where id = ?", id);
        }
    }

    /** An outbox relay with another system as its target. */
    @Component
    @Profile("relay")
    static class Relay extends Sender {

        @WhileLeader(fenced = true)
        void relay() throws InterruptedException {
            while (!Thread.currentThread().isInterrupted()) {
                if (transactions.execute(status -> relayBatch()) == 0) {
                    Thread.sleep(200);
                }
            }
        }

        private int relayBatch() {
            List<Long> ids = oldestRows();
            ids.forEach(this::move);
            return ids.size();
        }
    }

    @Component
    @Profile("parallel-relay")
    static class ParallelRelay extends Sender {

        @WhileLeader(fenced = true)
        Flux<?> relay() {
            return Flux.defer(() -> Flux.fromIterable(oldestRows()))
                    .flatMap(
                            id -> Mono.fromRunnable(() -> transactions.executeWithoutResult(status -> move(id)))
                                    .subscribeOn(Schedulers.boundedElastic()),
                            4)
                    .repeat();
        }
    }

    /** Takes a message, books it in a transaction, and then acknowledges it. */
    @Component
    @Profile("consumer")
    static class Consumer extends Sender {

        @WhileLeader(fenced = true)
        void consume() {
            while (!Thread.currentThread().isInterrupted()) {
                long id = Long.parseLong(
                        client.get().uri(target + "next").retrieve().body(String.class));
                transactions.executeWithoutResult(
                        status -> jdbc.update("insert into booked select ? from pg_sleep(0.03)", id));
                send(id);
            }
        }
    }

    /** The guide's consumer, as a blocking task and with parallel workers. Each has its own queue. */
    @Component
    @Profile("recipe")
    static class PaymentConsumers {

        @Autowired
        private Payments payments;

        @WhileLeader
        void blocking() {
            while (!Thread.currentThread().isInterrupted()) {
                payments.bookNext("blocking");
            }
        }

        @WhileLeader
        Flux<?> parallel() {
            Mono<?> next =
                    Mono.fromRunnable(() -> payments.bookNext("parallel")).subscribeOn(Schedulers.boundedElastic());
            return Flux.range(0, 4).flatMap(worker -> next.repeat());
        }
    }

    @Component
    @Profile("recipe")
    static class Payments extends Sender {

        @Autowired
        private Accounts accounts;

        @LeaderOnly(fenced = true)
        void bookNext(String queue) {
            String id = client.post().uri(target + queue + "/take").retrieve().body(String.class);
            if (id != null) {
                transactions.executeWithoutResult(status -> {
                    accounts.use();
                    jdbc.update("insert into booked select ?, ? from pg_sleep(0.03)", queue, Integer.parseInt(id));
                    accounts.use();
                });
                client.post()
                        .uri(target + queue + "/acknowledge/" + id)
                        .retrieve()
                        .toBodilessEntity();
            }
        }
    }

    /** A resource that takes a moment to open. */
    @Component
    @Profile("recipe")
    static class Accounts {

        private volatile boolean open;

        @OnLeaderElected(usedByWork = true)
        void open() {
            LockSupport.parkNanos(100_000_000);
            open = true;
        }

        @OnLeaderRevoked(usedByWork = true)
        void close() {
            open = false;
        }

        void use() {
            if (!open) {
                throw new IllegalStateException("the accounts are closed");
            }
        }
    }

    @Component
    @Profile("resources")
    @LeaderLifecycle(name = NAME, usedByWork = true)
    static class SlowClient extends Feed {

        @Override
        public void start() {
            LockSupport.parkNanos(1_500_000_000);
            super.start();
        }
    }

    @Component
    @Profile("resources")
    static class Journal {

        @OnLeaderRevoked(name = NAME, usedByWork = true)
        void close() {
            report("journal closed");
        }
    }

    @Component
    @Profile("resources")
    static class Export {

        @LeaderOnly(name = NAME)
        @Scheduled(fixedDelay = 10)
        void export() {
            work("job");
        }
    }

    /** Ends its process with its leadership, as operators do. */
    @RestController
    @Profile("exit")
    static class Operator {

        private volatile boolean armed;

        @PostMapping("/arm")
        void arm() {
            armed = true;
        }

        @OnLeaderRevoked(name = NAME, stopsWork = true)
        void exit() {
            if (armed) {
                System.exit(1);
            }
        }
    }

    abstract static class Swallowing {

        void poll() {
            while (true) {
                LockSupport.park();
                report(Thread.interrupted() ? "interrupt swallowed" : "woken");
            }
        }
    }

    @Component
    @Profile("stuck & !named")
    static class SwallowingOfCluster extends Swallowing {

        @Override
        @WhileLeader
        void poll() {
            super.poll();
        }
    }

    @Component
    @Profile("stuck & named")
    static class SwallowingOfName extends Swallowing {

        @Override
        @WhileLeader(name = NAME)
        void poll() {
            super.poll();
        }
    }
}
