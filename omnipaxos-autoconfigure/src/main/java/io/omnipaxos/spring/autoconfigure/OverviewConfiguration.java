package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.integration.adapters.LeaderLifecycles;
import io.omnipaxos.internal.operations.overview.Overview;
import io.omnipaxos.internal.operations.overview.OverviewHints;
import io.omnipaxos.internal.operations.overview.StuckLocks;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.internal.spring.work.LeaderTasks;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.node.Standby;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import java.time.Clock;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;

/** What the endpoint and the live view read. */
@AutoConfiguration
@ConditionalOnBean({RestartableNode.class, Coordinator.class})
@ImportRuntimeHints(OverviewHints.class)
class OverviewConfiguration {

    @Bean
    @Lazy
    StuckLocks omniPaxosStuckLocks(Coordinator omniPaxosCoordinator, DerivedSettings omniPaxosDerivedSettings) {
        return new StuckLocks(
                omniPaxosCoordinator,
                omniPaxosDerivedSettings.properties().locks().longHeld(),
                Clock.systemUTC());
    }

    @Bean
    @Lazy
    Overview omniPaxosOverview(
            RestartableNode omniPaxosNode,
            DerivedSettings omniPaxosDerivedSettings,
            NodeDirectory omniPaxosNodeDirectory,
            Leadership omniPaxosLeadership,
            Coordinator omniPaxosCoordinator,
            StuckLocks omniPaxosStuckLocks,
            RunOnceRecords omniPaxosRunOnceRecords,
            LeaderTasks omniPaxosLeaderTasks,
            Standby omniPaxosStandby,
            ObjectProvider<ScheduledJobs> omniPaxosScheduledJobs,
            ObjectProvider<LeaderLifecycles> omniPaxosLeaderLifecycles,
            ObjectProvider<Overview.WriteAccess> omniPaxosWriteAccess) {
        LeaderLifecycles lifecycles = omniPaxosLeaderLifecycles.getIfAvailable();
        Overview.WriteAccess access = omniPaxosWriteAccess.getIfAvailable();

        return new Overview(new Overview.Sources(
                omniPaxosNode::status,
                omniPaxosDerivedSettings.properties().mode() != OmniPaxosConfig.Mode.DATABASE,
                omniPaxosNodeDirectory,
                omniPaxosLeadership,
                omniPaxosCoordinator,
                omniPaxosStuckLocks,
                omniPaxosScheduledJobs.getIfAvailable(),
                omniPaxosRunOnceRecords,
                lifecycles == null ? List::of : lifecycles::problems,
                omniPaxosLeaderTasks::status,
                omniPaxosStandby::nodes,
                access != null && access.permitted(),
                Clock.systemUTC()));
    }
}
