package io.omnipaxos.transactions;

import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.Unfenced;
import io.omnipaxos.spring.WhileLeader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The kinds of work. The bean of each extends {@link Plain}, which is the control, and only adds annotations. */
enum Work {
    UNFENCED_JOB(UnfencedJob.class),
    FENCED_JOB(FencedJob.class),
    FENCED_LOCK(FencedLock.class),
    FENCED_TASK(FencedTask.class),
    JOINS_CALLER(FencedPart.class),
    SUSPENDS_CALLER(FencedPart.class),
    BARE_JOB(BareJob.class),
    BARE_LOCK(BareLock.class),
    BARE_JOINS_CALLER(BareLock.class),
    /** Is called after the commit of another transaction. */
    BARE_FOLLOWS_CALLER(BareLock.class),
    /** Reads and writes outside any transaction, with MyBatis, jOOQ or else the {@code JdbcTemplate} bean. */
    SINGLE_STATEMENT(BareLock.class),
    ELECTED_CALLBACK(ElectedCallback.class),
    MONO(ReturnsMono.class);

    static final String JOB = "book";
    private static final String NEVER = "0 0 2 29 2 *";

    final Class<? extends Plain> bean;

    Work(Class<? extends Plain> bean) {
        this.bean = bean;
    }

    boolean isJob() {
        return this == UNFENCED_JOB || this == FENCED_JOB || this == BARE_JOB;
    }

    boolean isStrict() {
        return bean == FencedJob.class
                || bean == FencedLock.class
                || bean == FencedTask.class
                || bean == FencedPart.class;
    }

    /** The others differ from these only in a few stacks. */
    boolean isTriedInAllPairs() {
        return this != BARE_JOINS_CALLER
                && this != BARE_FOLLOWS_CALLER
                && this != SINGLE_STATEMENT
                && this != ELECTED_CALLBACK
                && this != MONO;
    }

    static class Plain {

        private volatile Runnable statements;

        public void prepare(Runnable statements) {
            this.statements = statements;
        }

        @Transactional
        public void book() {
            statements.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void bookSeparately() {
            statements.run();
        }

        public void bookWithoutTransaction() {
            statements.run();
        }
    }

    static class BareJob extends Plain {

        @Override
        @LeaderOnly(job = JOB)
        @Scheduled(cron = NEVER)
        @Transactional
        public void book() {
            super.book();
        }
    }

    static class BareLock extends Plain {

        @Override
        @Exclusive(waitFor = "30s")
        @Transactional
        public void book() {
            super.book();
        }

        @Override
        @Exclusive(waitFor = "30s")
        public void bookWithoutTransaction() {
            super.bookWithoutTransaction();
        }
    }

    @Unfenced
    static class UnfencedJob extends Plain {

        @Override
        @LeaderOnly(job = JOB)
        @Scheduled(cron = NEVER)
        @Transactional
        public void book() {
            super.book();
        }
    }

    static class FencedJob extends Plain {

        @Override
        @LeaderOnly(job = JOB, fenced = true)
        @Scheduled(cron = NEVER)
        @Transactional
        public void book() {
            super.book();
        }
    }

    static class FencedLock extends Plain {

        @Override
        @Exclusive(waitFor = "30s", fenced = true)
        @Transactional
        public void book() {
            super.book();
        }
    }

    /** Runs the steps of a test within its guarded work. */
    abstract static class Runner extends Plain {

        private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();

        public void submit(Runnable step) {
            steps.add(step);
        }

        public void loop() throws InterruptedException {
            while (!Thread.currentThread().isInterrupted()) {
                steps.take().run();
            }
        }
    }

    static class FencedTask extends Runner {

        @Override
        @WhileLeader(fenced = true)
        public void loop() throws InterruptedException {
            super.loop();
        }
    }

    static class ElectedCallback extends Runner {

        @OnLeaderElected
        public void elected() {
            try {
                loop();
            } catch (InterruptedException shutdown) {
                Thread.currentThread().interrupt();
            }
        }
    }

    static class ReturnsMono extends Plain {

        @LeaderOnly
        public Mono<Void> within(Runnable step) {
            return Mono.<Void>fromRunnable(step).subscribeOn(Schedulers.boundedElastic());
        }
    }

    static class FencedPart extends Plain {

        @Override
        @Exclusive(waitFor = "30s", fenced = true)
        @Transactional
        public void book() {
            super.book();
        }

        @Override
        @LeaderOnly(fenced = true)
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void bookSeparately() {
            super.bookSeparately();
        }
    }
}
