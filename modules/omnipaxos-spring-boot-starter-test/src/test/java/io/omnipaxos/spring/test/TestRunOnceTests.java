package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.spring.RunOnce;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureTestLeadership
class TestRunOnceTests {

    private final AtomicInteger runs = new AtomicInteger();

    @Autowired
    Catalog catalog;

    @Autowired
    TestRunOnce once;

    @Autowired
    TestLeadership leadership;

    @RepeatedTest(2)
    void eachTestBeginsWithWhatTheStartupHasCompleted() {
        assertThat(once.hasRun("seed")).isTrue();
        assertThat(once.hasRun("reindex")).isFalse();

        once.forget("seed");
        catalog.reindex(runs::incrementAndGet);

        assertThat(once.hasRun("seed")).isFalse();
        assertThat(once.hasRun("reindex")).isTrue();
    }

    @Test
    void markedWorkDoesNotRun() {
        once.markCompleted("reindex");
        catalog.reindex(runs::incrementAndGet);

        assertThat(runs).hasValue(0);
        assertThat(once.hasRun("reindex")).isFalse();
    }

    @Test
    void workThatWasMarkedBeforeTheStartupRunsWhenForgotten() {
        once.forget("import");

        assertThatIllegalStateException().isThrownBy(catalog::importAll);
    }

    @Test
    void aSkippedCallRunsWhenTheOtherNodeGivesUp() {
        leadership.lockElsewhere(once.lockKey("reindex"));
        catalog.reindex(runs::incrementAndGet);
        assertThat(runs).hasValue(0);

        leadership.unlockElsewhere(once.lockKey("reindex"));

        await().until(() -> once.hasRun("reindex"));
        assertThat(runs).hasValue(1);
    }

    @Test
    void aRetryIsAnotherAttempt() {
        catalog.reindex(() -> {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("the first attempt fails");
            }
        });

        assertThat(runs).hasValue(2);
        assertThat(once.hasRun("reindex")).isTrue();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods(proxyTargetClass = true)
    @Import(Catalog.class)
    static class Application {

        @Bean
        InitializingBean skipImport(TestRunOnce once) {
            return () -> once.markCompleted("import");
        }
    }

    static class Catalog {

        @RunOnce("seed")
        @EventListener(ApplicationReadyEvent.class)
        void seed() {}

        @RunOnce("import")
        @EventListener(ApplicationReadyEvent.class)
        void importAll() {
            throw new IllegalStateException("not in a test");
        }

        @RunOnce("reindex")
        @Retryable(delay = 0)
        public void reindex(Runnable work) {
            work.run();
        }
    }
}
