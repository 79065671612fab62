package io.omnipaxos.internal.spring.guard.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.spring.checks.ClassCoverage;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderElected;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;

class OwnAnnotationsTests {

    @ParameterizedTest
    @ValueSource(
            classes = {
                OnMethod.class,
                OnClass.class,
                ThroughAnother.class,
                OnMethodOfParent.class,
                OnMethodOfInterface.class,
                Callback.class
            })
    void areFoundWhereverTheyMayBe(Class<?> type) {
        assertThat(OwnAnnotations.mayBeOn(type)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(classes = {Ordinary.class, OfOthers.class, Object.class, Runnable.class, int.class})
    void spareOtherClassesTheLongLook(Class<?> type) {
        assertThat(OwnAnnotations.mayBeOn(type)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "org.springframework.samples.petclinic.owner.Visits, false",
        "org.springframework.scheduling.TaskScheduler, true",
        "org.example.springframework.Job, false",
    })
    void theSamplesOfSpringAreApplications(String className, boolean ofSpring) {
        assertThat(ClassCoverage.isOfSpring(className)).isEqualTo(ofSpring);
    }

    static class OnMethod {
        @LeaderOnly
        void settle() {}
    }

    @LeaderOnly
    static class OnClass {}

    @LeaderOnly
    @Retention(RetentionPolicy.RUNTIME)
    @interface Composed {}

    static class ThroughAnother {
        @Composed
        void settle() {}
    }

    static class OnMethodOfParent extends OnMethod {
        @Override
        void settle() {}
    }

    interface Settlement {
        @LeaderOnly
        void settle();
    }

    interface Daily extends Settlement {}

    static class OnMethodOfInterface implements Daily {
        @Override
        public void settle() {}
    }

    static class Callback {
        @OnLeaderElected
        void elected() {}
    }

    static class Ordinary {
        void settle() {}
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Other {}

    @Other
    @Configuration
    static class OfOthers {
        @Other
        @Scheduled(fixedRate = 1)
        void settle() {}
    }
}
