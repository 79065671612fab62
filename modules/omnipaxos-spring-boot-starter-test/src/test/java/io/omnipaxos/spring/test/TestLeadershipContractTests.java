package io.omnipaxos.spring.test;

import io.omnipaxos.fixtures.LeadershipContract;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import org.junit.jupiter.api.Nested;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The leadership contract under the test kit, configured with the properties of production. */
class TestLeadershipContractTests {

    private static final String NAME = "invoices";

    @Nested
    class Unnamed extends InContext {

        @Override
        protected Leadership open(Options options) {
            TestLeadership leadership = start(options);
            context.getBean(TestNode.class).grantor().leadership().addListener(options.listener());
            leadership.elect();
            return leadership;
        }

        @Override
        protected void loseLease() {
            context.getBean(TestLeadership.class).revoke();
        }
    }

    @Nested
    class Named extends InContext {

        @Override
        protected Leadership open(Options options) {
            TestLeadership leadership = start(options);
            Leaderships leaderships = context.getBean(Leaderships.class);
            leaderships.addListener(NAME, options.listener());
            leadership.elect(NAME);
            return leaderships.get(NAME);
        }

        @Override
        protected void loseLease() {
            context.getBean(TestLeadership.class).expireSession();
        }
    }

    abstract static class InContext extends LeadershipContract {

        final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

        TestLeadership start(Options options) {
            TestPropertyValues.of(
                            "omnipaxos.enabled=false",
                            "omnipaxos.handover.drain-timeout=" + options.drainTimeout(),
                            "omnipaxos.callback.revoke-timeout=" + options.revokeTimeout(),
                            "omnipaxos.lease.interrupt-on-loss=" + options.interruptsOnLoss())
                    .applyTo(context);
            context.registerBean(NodeObserver.class, options::observer);
            context.register(AutoConfigurations.getClasses(
                    AutoConfigurations.of(TestLeadershipAutoConfiguration.class, OmniPaxosAutoConfiguration.class)));
            context.refresh();
            return context.getBean(TestLeadership.class);
        }

        @Override
        protected void close() {
            context.close();
        }
    }
}
