package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.autoconfigure.validation.ShutdownBudget;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.protocol.directory.NodeInfo;
import io.omnipaxos.internal.spring.node.ContextServices;
import io.omnipaxos.internal.spring.node.NeverLeader;
import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.internal.spring.once.RunOnceRunner;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.state.ReplicatedMaps;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Work that runs once. Each context has its own beans, so that deferred work ends with the context that has called it. */
@AutoConfiguration
class RunOnceConfiguration {

    @Bean
    @Lazy
    static RunOnceRecords omniPaxosRunOnceRecords(
            ObjectProvider<ReplicatedMaps> omniPaxosReplicatedMaps,
            NodeDirectory omniPaxosNodeDirectory,
            ContextServices omniPaxosServices) {
        NodeInfo self = omniPaxosNodeDirectory.self();
        return new RunOnceRecords(
                () -> omniPaxosReplicatedMaps.getObject().get(RunOnceRecords.MAP),
                () -> omniPaxosServices.maps().store(),
                self.pid(),
                self.name());
    }

    @Bean
    @Lazy
    static RunOnceRunner omniPaxosRunOnceTasks(
            RunOnceRecords omniPaxosRunOnceRecords,
            ObjectProvider<FencedLocks> omniPaxosFencedLocks,
            Leadership omniPaxosLeadership,
            ConfigurableApplicationContext context) {
        return new RunOnceRunner(
                omniPaxosRunOnceRecords,
                omniPaxosFencedLocks::getObject,
                context,
                omniPaxosLeadership instanceof NeverLeader ? DisabledConfiguration.REASON : null,
                RunOnceRunner.CLUSTER_WAIT,
                ShutdownBudget.phase(context.getEnvironment()));
    }
}
