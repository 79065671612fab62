package io.omnipaxos.internal.spring.callback;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Spring Cloud rebinds properties by destroying a bean and initializing the same instance again. */
class ReinitializedBeanTests {

    private static final Tenure TENURE = new Tenure(new Ballot(1, 3, 0, 1), 42);

    private final Poller poller = new Poller();
    private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
            .withBean(Leadership.class, FakeLeadership::new)
            .withBean("poller", Poller.class, () -> poller)
            .withUserConfiguration(CallbackConfiguration.class);

    @Test
    void callbacksAlternate() {
        contextRunner.run(context -> {
            LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
            callbacks.elected(TENURE);

            rebind(context, () -> {});
            callbacks.revoked(TENURE, "a test");
            rebind(context, () -> {});

            assertThat(poller.calls).containsExactly("elected 42", "revoked 42", "elected 42", "revoked 42");
        });
    }

    @Test
    void aRevocationDuringTheRebindIsDeliveredAfterwards() {
        contextRunner.run(context -> {
            LeadershipCallbacks callbacks = context.getBean(LeadershipCallbacks.class);
            callbacks.elected(TENURE);

            rebind(context, () -> callbacks.revoked(TENURE, "a test"));

            assertThat(poller.calls).containsExactly("elected 42", "revoked 42");
        });
    }

    private void rebind(ApplicationContext context, Runnable meanwhile) {
        context.getAutowireCapableBeanFactory().destroyBean(poller);
        meanwhile.run();
        context.getAutowireCapableBeanFactory().initializeBean(poller, "poller");
    }

    static class Poller {
        private final List<String> calls = new ArrayList<>();

        @OnLeaderElected
        void start(Tenure tenure) {
            calls.add("elected " + tenure.fencingToken());
        }

        @OnLeaderRevoked
        void stop(Tenure tenure) {
            calls.add("revoked " + tenure.fencingToken());
        }
    }
}
