package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.LeaderChange;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.state.ReplicatedMap;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

@SpringBootTest(classes = NamedTestLeadershipTests.Application.class)
@AutoConfigureTestLeadership
@SuppressWarnings("try")
class NamedTestLeadershipTests {

    @Autowired
    private TestLeadership leadership;

    @Autowired
    private Leaderships leaderships;

    @Autowired
    private FencedLocks locks;

    @Autowired
    private ReplicatedMaps maps;

    @Autowired
    private Billing billing;

    @Test
    void aNameIsHeldOnlyAfterItsOwnElection() {
        leadership.elect();
        assertThatThrownBy(billing::bill).isInstanceOf(NotLeaderException.class);

        long first = leadership.elect("invoices").fencingToken();
        leadership.revoke();
        assertThat(billing.bill()).isEqualTo(first);

        assertThat(leadership.elect("invoices").fencingToken()).isGreaterThan(first);
        assertThat(leaderships.get("reports").isLeader()).isFalse();
    }

    @Test
    void namedWorkKeepsItsTokenAfterTheNameIsGrantedAgain() {
        long first = leadership.elect("invoices").fencingToken();

        leaderships.get("invoices").run(token -> {
            assertThat(leadership.fencingToken()).isEqualTo(first);
            assertThat(leadership.holdsLease(first)).isTrue();

            leadership.elect("invoices");
            assertThat(leadership.findFencingToken()).hasValue(first);
            assertThat(leadership.holdsLease(first)).isFalse();
        });
    }

    @Test
    void theTokenOfTheClusterTakesPrecedenceInNestedWork() {
        long cluster = leadership.elect().fencingToken();
        leadership.elect("invoices");
        Leadership invoices = leaderships.get("invoices");

        leadership.run(outer ->
                invoices.run(inner -> assertThat(leadership.fencingToken()).isEqualTo(cluster)));
        invoices.run(outer ->
                leadership.run(inner -> assertThat(leadership.fencingToken()).isEqualTo(cluster)));
    }

    @Test
    void callbacksHaveReturnedWhenAChangeReturns() {
        billing.calls().clear();

        leadership.elect("invoices");
        assertThat(billing.calls()).containsExactly("elected", "holder 1");

        leadership.electOther("invoices", 2);
        assertThat(billing.calls()).containsSubsequence("elected", "revoked").endsWith("holder 2");
        assertThatThrownBy(billing::bill)
                .isInstanceOfSatisfying(
                        NotLeaderException.class,
                        refused -> assertThat(refused.leader().map(Leader::pid)).contains(2L));
    }

    @Test
    void aFailingCallbackFailsTheTest() {
        assertThatThrownBy(() -> leadership.elect("broken")).isInstanceOf(CallbackError.class);
    }

    @Test
    void aMisspeltNameIsRejected() {
        assertThatThrownBy(() -> leadership.elect("Invoices"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("invoices");
    }

    @Test
    void onlyTheWritesOfTheLostNameAreRejected() {
        ReplicatedMap<String> map = maps.get("progress");
        leadership.elect("invoices");
        leadership.elect("reports");

        try (Admission invoices = leaderships.get("invoices").admit();
                Admission reports = leaderships.get("reports").admit()) {
            leadership.revoke("invoices");

            try (Admission.Scope scope = invoices.bind()) {
                assertStale(() -> map.put("invoices", "late"));
            }
            try (Admission.Scope scope = reports.bind()) {
                map.put("reports", "in time");
            }
        }
        assertThat(map.keys()).containsExactly("reports");
    }

    @Test
    void aTransferWaitsForRunningWork() {
        leadership.elect("invoices");
        Leadership invoices = leaderships.get("invoices");
        CompletableFuture<Boolean> moved;
        try (Admission work = invoices.admit()) {
            moved = invoices.transferTo(3);
            await().until(() -> !invoices.isLeader());
            assertThat(moved).isNotDone();
        }

        assertThat(moved.join()).isTrue();
        assertThat(leaderships.leader("invoices").map(Leader::pid)).contains(3L);
    }

    @Test
    void anExpiredSessionLosesLocksAndNames() {
        leadership.elect("invoices");
        FencedLock lock = locks.tryLock("order").orElseThrow();
        assertThat(locks.tryLock("order")).isEmpty();

        leadership.expireSession();

        assertThat(lock.isHeld()).isFalse();
        assertThat(leaderships.get("invoices").isLeader()).isFalse();
        try (Admission.Scope scope = lock.bind()) {
            assertStale(() -> maps.get("progress").put("order", "late"));
        }
        assertThat(locks.tryLock("order").orElseThrow().fencingToken()).isGreaterThan(lock.fencingToken());
    }

    @Test
    void theNextTestFindsNoNameOrLockAndGetsHigherTokens() {
        long token = leadership.elect("invoices").fencingToken();
        leadership.electOther("reports", 2);
        assertThat(locks.tryLock("order")).isPresent();

        leadership.afterTest();
        leadership.beforeTest();

        assertThat(leaderships.status()).isNotEmpty().allMatch(name -> name.holder() == null);
        assertThat(locks.tryLock("order")).isPresent();
        assertThat(leadership.elect("invoices").fencingToken()).isGreaterThan(token);
    }

    private static void assertStale(Runnable write) {
        assertThatThrownBy(write::run)
                .isInstanceOfSatisfying(
                        AppendException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(AppendException.Outcome.STALE_TOKEN));
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Billing.class)
    static class Application {}

    static class Billing {

        private final List<String> calls = new CopyOnWriteArrayList<>();

        @Autowired
        private Leaderships leaderships;

        List<String> calls() {
            return calls;
        }

        @LeaderOnly(name = "invoices")
        long bill() {
            return leaderships.get("invoices").fencingToken();
        }

        @LeaderOnly(name = "reports")
        void report() {}

        @OnLeaderElected(name = "invoices")
        void elected() {
            calls.add("elected");
        }

        @OnLeaderRevoked(name = "invoices", stopsWork = true)
        void revoked() {
            calls.add("revoked");
        }

        @OnLeaderChanged(name = "invoices")
        void changed(LeaderChange change) {
            calls.add(
                    change.leader() == null
                            ? "vacant"
                            : "holder " + change.leader().pid());
        }

        @OnLeaderElected(name = "broken")
        void fail() {
            throw new IllegalStateException("broken");
        }
    }
}
