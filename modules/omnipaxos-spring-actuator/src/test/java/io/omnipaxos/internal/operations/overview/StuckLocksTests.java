package io.omnipaxos.internal.operations.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.coordination.grant.Orphans;
import io.omnipaxos.internal.coordination.locks.LockStatus;
import io.omnipaxos.internal.operations.overview.StuckLocks.Reason;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.lock.FencedLocks;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StuckLocksTests {

    private static final Instant START = Instant.parse("2027-03-01T12:00:00Z");
    private static final Instant TOMORROW = START.plusSeconds(86_400);

    private final Coordinator coordinator = mock(withSettings().stubOnly());
    private final Map<String, LockStatus> locks = new TreeMap<>();
    private final Set<String> orphaned = new HashSet<>();
    private Instant now = START;
    private final StuckLocks stuck = new StuckLocks(coordinator, List.of("export-*"), () -> now);

    @BeforeEach
    void listLocks() {
        FencedLocks source = mock(withSettings().extraInterfaces(Orphans.class));
        when(((Orphans) source).isOrphaned(any())).then(call -> orphaned.contains(call.<String>getArgument(0)));
        when(coordinator.locks()).thenReturn(source);
        when(coordinator.listLocks(any(), any(), anyInt()))
                .then(call -> locks.values().stream()
                        .filter(lock -> lock.key().startsWith(call.getArgument(0)))
                        .limit(call.<Integer>getArgument(2))
                        .toList());
    }

    @Test
    void anOldLockIsStuckFromItsFirstRefusalUntilItIsAcquiredAgain() {
        take("order", 1L, null, 0);
        refuseAt(59, "order");
        now = START.plusSeconds(600);
        assertThat(problems()).isEmpty();

        refuseAt(601, "order");
        now = START.plusSeconds(7200);
        assertThat(problems())
                .containsExactly("order: it has been taken for more than a minute, and callers were refused");
        assertThat(stuck.oldestSeconds(Reason.HELD)).isEqualTo(7200);

        take("order", 1L, null, 0);
        now = START.plusSeconds(9000);
        assertThat(problems()).isEmpty();
        assertThat(stuck.oldestSeconds(Reason.HELD)).isZero();
    }

    @Test
    void aLockThatIsHeldOrKeptOnPurposeIsNotStuck() {
        take("running", 1L, TOMORROW, 1);
        take("kept", null, TOMORROW, 1);
        take("export-7", 1L, null, 1);
        take("overrun", 1L, START.plusSeconds(90), 2);

        locks.keySet().forEach(key -> refuseAt(7200, key));

        assertThat(problems())
                .containsExactly("overrun: it has been taken for more than a minute, and 2 requests wait for it");
    }

    @Test
    void aKeyThatAFailedProcessHasLeftIsStuckOnceItBlocksACaller() {
        take("export-7", null, TOMORROW, 0);
        take("unused", null, TOMORROW, 0);
        orphaned.addAll(locks.keySet());

        refuseAt(90, "export-7");

        assertThat(problems()).singleElement().asString().contains("export-7", "stays taken until " + TOMORROW);
        assertThat(stuck.oldestSeconds(Reason.ORPHANED)).isEqualTo(90);
        assertThat(stuck.oldestSeconds(Reason.HELD)).isZero();
    }

    @Test
    void manyOldLocksHideNoRevokedOne() {
        IntStream.range(0, 30).forEach(index -> take("order-" + index, 1L, null, 1));
        now = START.plusSeconds(90);
        locks.put("revoked", new LockStatus("revoked", 1L, 9L, now, null, 0, true));

        assertThat(problems()).hasSize(11);
        assertThat(stuck.oldestSeconds(Reason.REVOKED)).isEqualTo(1);
    }

    @Test
    void onlyTheKeysThatWereRefusedLastAreRemembered() {
        take("once", 1L, null, 0);
        take("often", 1L, null, 0);
        refuseAt(90, "once");

        for (int index = 0; index < 1500; index++) {
            stuck.refused(index % 600 == 0 ? "often" : "other-" + index);
        }

        assertThat(problems()).singleElement().asString().startsWith("often");
    }

    private void take(String key, @Nullable Long holder, @Nullable Instant keepUntil, int waiters) {
        locks.put(key, new LockStatus(key, holder, 9L, now, keepUntil, waiters, false));
    }

    private void refuseAt(long seconds, String key) {
        now = START.plusSeconds(seconds);
        stuck.refused(key);
    }

    private List<String> problems() {
        return stuck.problems(new Nodes(NodeDirectory.NONE))
                .map(problem -> problem.lock() + ": " + problem.message())
                .toList();
    }
}
