package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import com.example.support.Journal;
import com.example.support.Member;
import com.example.support.Node;
import com.example.support.Program;
import com.example.support.Work;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.log.Command;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.state.MapChange;
import io.omnipaxos.spring.state.MapEntries;
import io.omnipaxos.spring.state.MapListener;
import io.omnipaxos.spring.state.ReplicatedLog;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import io.omnipaxos.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.EventListener;
import org.springframework.transaction.annotation.Transactional;

/** Replicated maps, a custom state machine and run-once work. */
class StateProgram extends Program {

    StateProgram() {
        super(Shop.class);
    }

    @Test
    void bothNodesReadCompareAndWatchAMap() {
        ReplicatedMap<Long> first = map(cluster.first(), "stock");
        ReplicatedMap<Long> second = map(cluster.second(), "stock");
        List<Long> watched = new CopyOnWriteArrayList<>();
        first.put("bolts", 1L);
        assertThat(second.get("bolts")).contains(1L);
        second.watch(new MapListener<>() {
            @Override
            public void present(MapEntries<Long> entries) {
                watched.addAll(entries.values().values());
            }

            @Override
            public void changed(MapChange<Long> change) {
                watched.add(change.newValue());
            }
        });
        await().until(() -> !watched.isEmpty());

        assertThat(second.putIfAbsent("bolts", 7L).applied()).isFalse();
        assertThat(first.replace("bolts", 1L, 2L).applied()).isTrue();
        assertThat(second.remove("bolts", 1L).applied()).isFalse();

        await().untilAsserted(() -> assertThat(watched).containsExactly(1L, 2L));
    }

    @Test
    void aMapRejectsAFormerLeaderAndAMissingToken() {
        Node former = cluster.leader();
        ReplicatedMap<Long> progress = map(former, "progress").requireToken();
        WorkContext work = former.leadership().call(token -> WorkContext.current());
        work.wrap(() -> progress.put("page", 1L)).run();

        cluster.handOver();

        assertThatThrownBy(work.wrap(() -> progress.put("page", 2L))::run)
                .isInstanceOfSatisfying(
                        AppendException.class,
                        failure -> assertThat(failure.outcome()).hasToString("STALE_TOKEN"));
        assertThatThrownBy(() -> progress.put("page", 3L)).isInstanceOf(NotLeaderException.class);
        assertThat(progress.get("page")).contains(1L);
    }

    @Test
    void runOnceWorkIsRepeatedOnlyAfterAFailure() {
        assertThatThrownBy(() -> cluster.first().bean(Catalog.class).migrate("invalid"))
                .hasMessage("invalid");

        cluster.second().bean(Catalog.class).migrate("second");
        cluster.first().bean(Catalog.class).migrate("third");

        assertThat(entries("migrated")).containsExactly("second");
    }

    @Test
    void stateAndCompletedWorkSurviveARestart() {
        map(cluster.first(), "quotas").put("north", 5L);
        assertThat(add(cluster.first(), 2)).isEqualTo(2);
        Member.in(cluster.first().context()).snapshot();
        assertThat(add(cluster.second(), 3)).isEqualTo(5);
        createIndex(cluster.first());

        cluster.restart();
        createIndex(cluster.second());

        assertThat(add(cluster.first(), 4)).isEqualTo(9);
        assertThat(map(cluster.second(), "quotas").get("north")).contains(5L);
        assertThat(entries("seeded")).hasSize(1);
        assertThat(entries("indexed")).hasSize(1);
    }

    private static void createIndex(Node node) {
        node.bean(RunOnceTasks.class)
                .run("index", PATIENCE, () -> node.bean(Journal.class).add("indexed", ""));
    }

    private static ReplicatedMap<Long> map(Node node, String name) {
        return node.bean(ReplicatedMaps.class).get(name, Long.class);
    }

    private static int add(Node node, int amount) {
        return node.bean(ReplicatedLog.class)
                .append(new byte[] {(byte) amount})
                .join()
                .result()[0];
    }

    @Application
    @Import({Catalog.class, Counter.class})
    static class Shop {}

    static class Catalog extends Work {

        @RunOnce(value = "seed", fenced = true, waitFor = "2m")
        @EventListener(ApplicationReadyEvent.class)
        @Transactional
        public void seed() {
            journal.add("seeded", "");
        }

        @RunOnce(value = "migration", fenced = true, waitFor = "2m")
        @Transactional
        public void migrate(String entry) {
            journal.add("migrated", entry);
            if (entry.equals("invalid")) {
                throw new IllegalArgumentException(entry);
            }
        }
    }

    @Scope("prototype")
    static class Counter implements StateMachine {

        private int sum;

        @Override
        public byte[] apply(long index, Command command) {
            sum += command.payload()[0];
            return new byte[] {(byte) sum};
        }

        @Override
        public Snapshot snapshot() {
            int now = sum;
            return target -> target.write(now);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            sum = source.read();
        }
    }
}
