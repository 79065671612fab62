package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class LifespanTests {

    @Test
    void locksAndMapsWorkFromInitializationToDestruction() {
        List<String> uses = new ArrayList<>();

        new ApplicationContextRunner()
                .withPropertyValues("omnipaxos.enabled=false")
                .withUserConfiguration(Destroyed.class, Initialized.class, Kit.class)
                .withBean(Uses.class, () -> new Uses(uses))
                .run(context -> assertThat(uses).containsExactly("init"));

        assertThat(uses).containsExactly("init", "destroy");
    }

    record Uses(List<String> steps) {

        void use(String step, FencedLocks locks, ReplicatedMaps maps) {
            ReplicatedMap<String> map = maps.get("map");
            locks.tryLock("key").orElseThrow().close();
            map.put("step", step);
            steps.add(map.get("step").orElseThrow());
        }
    }

    /** Created first, so Spring alone would destroy it last. */
    record Destroyed(Uses uses, ObjectProvider<FencedLocks> locks, ObjectProvider<ReplicatedMaps> maps)
            implements DisposableBean {

        @Override
        public void destroy() {
            uses.use("destroy", locks.getObject(), maps.getObject());
        }
    }

    record Initialized(Uses uses, FencedLocks locks, ReplicatedMaps maps) implements InitializingBean {

        @Override
        public void afterPropertiesSet() {
            uses.use("init", locks, maps);
        }
    }

    @AutoConfigureTestLeadership
    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Kit {}
}
