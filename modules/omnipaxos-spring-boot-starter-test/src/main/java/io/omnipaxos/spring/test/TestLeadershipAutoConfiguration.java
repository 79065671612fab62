package io.omnipaxos.spring.test;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.jdbc.fencing.Fencing;
import io.omnipaxos.internal.jdbc.locks.TransactionalLocks;
import io.omnipaxos.internal.log.memory.MemoryLog;
import io.omnipaxos.internal.node.apply.Service;
import io.omnipaxos.internal.spring.callback.ContextLeaderships;
import io.omnipaxos.internal.spring.callback.LeadershipCallbacks;
import io.omnipaxos.internal.spring.node.ContextServices;
import io.omnipaxos.internal.spring.node.NodeParts;
import io.omnipaxos.internal.spring.node.OnDemandLocks;
import io.omnipaxos.internal.spring.node.PeerUrls;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.internal.spring.work.LeaderTasks;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.node.Committed;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.autoconfigure.OmniPaxosConfig;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.state.MapStateMachine;
import io.omnipaxos.spring.state.ReplicatedLog;
import io.omnipaxos.statemachine.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** What {@link AutoConfigureTestLeadership} puts in the place of the node and of everything that comes from it. */
@AutoConfiguration(before = OmniPaxosAutoConfiguration.class)
final class TestLeadershipAutoConfiguration {

    /** The properties of the node were not checked, as it is switched off: nothing of them is taken that may be wrong. */
    @Bean
    @ConditionalOnMissingBean
    NodeSettings testNodeSettings(OmniPaxosConfig properties) {
        Long pid = properties.pid();
        long own = pid == null ? 1 : pid;
        return NodeSettings.defaults(
                        properties.clusterId(), own, new ClusterConfiguration(1, List.of(own), Quorums.majority(1)))
                .toBuilder()
                .drainTimeout(properties.handover().drainTimeout())
                .revokeTimeout(properties.callback().revokeTimeout())
                .interruptsOnLoss(properties.lease().interruptOnLoss())
                .build();
    }

    @Bean
    TestNode omniPaxosTestNode(NodeSettings settings, ContextServices services) {
        return new TestNode(settings, services::forStart, TestNode.TIMEOUT);
    }

    @Bean
    @ConditionalOnMissingBean(StateMachine.class)
    MapStateMachine testMapStateMachine() {
        return new MapStateMachine();
    }

    @Bean
    MemoryLog omniPaxosMemoryLog(TestNode node) {
        return node.log();
    }

    @Bean
    ReplicatedLog testReplicatedLog(MemoryLog log) {
        return new ReplicatedLog() {
            @Override
            public CompletableFuture<Committed> append(byte[] command) {
                return log.append(command);
            }

            @Override
            public CompletableFuture<Long> readBarrier() {
                return log.readBarrier();
            }
        };
    }

    @Bean
    TestLeadership testLeadership(
            LeadershipCallbacks callbacks, TestNode node, TestSessions sessions, LeaderTasks tasks) {
        return new TestLeadership(callbacks, sessions.observers(), node, sessions.names(), sessions.locks(), tasks);
    }

    @Bean
    @Lazy
    Standby omniPaxosStandby(TestLeadership leadership) {
        return leadership.standby();
    }

    @Bean
    @Lazy
    TestRunOnce testRunOnce(RunOnceRecords records) {
        return new TestRunOnce(records);
    }

    @Bean
    Coordinator testCoordinator(OmniPaxosConfig properties) {
        OmniPaxosConfig.Locks locks = properties.locks();
        return new Coordinator(new CoordinationSettings(
                null,
                Duration.ZERO,
                locks.maxKeyLength(),
                properties.names().maxNames(),
                locks.maxLocks(),
                locks.maxWaiters(),
                Map.of()));
    }

    @Bean
    @Lazy(false)
    TestSessions testSessions(
            NodeSettings settings,
            Coordinator coordinator,
            MemoryLog log,
            ObjectProvider<NodeObserver> observers,
            ConfigurableListableBeanFactory beans) {
        NodeParts parts =
                new NodeParts(beans, () -> List.of(MemoryLog.class, StateMachine.class, Service.class), log::close);
        return new TestSessions(
                new TestNames(settings, coordinator),
                new TestLocks(coordinator.locks()),
                settings,
                log,
                observers.orderedStream().toList(),
                parts,
                new AtomicBoolean());
    }

    /** As with a node, a lock can be the first use, while beans are still being created. */
    @Bean
    @ConditionalOnMissingBean
    FencedLocks omniPaxosFencedLocks(TestSessions sessions, BeanFactory beans) {
        return TransactionalLocks.of(new OnDemandLocks(sessions.locks()::acquire, sessions::start), Fencing.of(beans));
    }

    /** Not a {@link Leaderships} itself, so that the application finds only one. */
    record TestSessions(
            TestNames names,
            TestLocks locks,
            NodeSettings settings,
            MemoryLog log,
            List<NodeObserver> observers,
            NodeParts parts,
            AtomicBoolean started)
            implements SmartInitializingSingleton {

        void start() {
            if (!started.get()) {
                parts.create();
                log.startSessions(settings, observers).join();
                started.set(true);
            }
        }

        @Override
        public void afterSingletonsInstantiated() {
            start();
        }
    }

    @Bean
    Leaderships testLeaderships(TestSessions sessions, LeadershipCallbacks callbacks) {
        return new ContextLeaderships(sessions::names, () -> callbacks);
    }

    /** There, so that who injects it starts; refuses everything, as nothing runs. */
    @Bean
    @ConditionalOnMissingBean
    ClusterReconfiguration testClusterReconfiguration(PeerUrls urls) {
        return new ClusterReconfiguration(() -> null, urls);
    }

    @Bean
    @Lazy(false)
    TestLeadershipEnd testLeadershipEnd(TestLeadership leadership, TestSessions sessions, ApplicationContext context) {
        return new TestLeadershipEnd(leadership, sessions.parts(), context);
    }

    /** Before anything else closes. Events of child contexts arrive here as well. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    record TestLeadershipEnd(TestLeadership leadership, NodeParts parts, ApplicationContext context)
            implements ApplicationListener<ContextClosedEvent> {

        @Override
        @SuppressWarnings("ReferenceEquality")
        public void onApplicationEvent(ContextClosedEvent event) {
            if (event.getApplicationContext() == context) {
                parts.orderDestruction();
                leadership.end("the application is shut down");
            }
        }
    }
}
