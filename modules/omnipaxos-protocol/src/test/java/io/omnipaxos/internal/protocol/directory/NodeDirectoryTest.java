package io.omnipaxos.internal.protocol.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeDirectoryTest {

    private long wall = 1_000_000;
    private long monotonic = -50;

    private final NodeDirectory directory =
            new NodeDirectory(1, "orders-0", "1.2", 990_000, () -> wall, () -> monotonic);

    @Test
    void startTimeComesFromTheLeastDelayedAnnouncementOfTheCurrentProcess() {
        directory.setMembers(List.of(1L, 2L));

        announce(2, new NodeProfile("orders-1", "", 7, 1_000));
        announce(2, new NodeProfile("orders-1", "", 7, 60_000));
        announce(2, new NodeProfile("orders-1", "", 7, 30_000));
        assertThat(directory.members().get(1).startedAt()).isEqualTo(Instant.ofEpochMilli(940_000));

        announce(2, new NodeProfile("orders-1", "1.3", 8, 500));
        assertThat(directory.members().get(1))
                .isEqualTo(new NodeInfo(2, "orders-1", "1.3", "0.10.0", Instant.ofEpochMilli(999_500)));
    }

    @Test
    void peersCountAsEligibleUntilOneHasAnnouncedItself() {
        directory.setMembers(List.of(1L));
        assertThat(directory.hasEligiblePeer()).as("alone").isFalse();

        directory.setMembers(List.of(1L, 2L, 3L));
        assertThat(directory.hasEligiblePeer()).as("before any announcement").isTrue();

        announce(2, new NodeProfile("orders-1", "", 7, 0, true, null));
        assertThat(directory.hasEligiblePeer())
                .as("one is starting, and one is down")
                .isFalse();

        announce(3, new NodeProfile("orders-2", "", 7, 0));
        assertThat(directory.hasEligiblePeer()).as("one is ready").isTrue();
    }

    @Test
    void stepOfTheWallClockDoesNotChangeTheUptime() {
        wall -= 500_000;

        assertThat(directory.self().startedAt()).isEqualTo(Instant.ofEpochMilli(wall - 10_000));
        assertThat(directory.ownProfile()).isEqualTo(new NodeProfile("orders-0", "1.2", 990_000, 10_000));
    }

    @Test
    void nodeWithoutAProfileIsShownByAddressOrNumber() {
        directory.setMembers(List.of(2L, 3L, 4L));
        announce(2, new NodeProfile("before-the-rollback", "1.3", 7, 0));
        announce(2, null);
        directory.announced(3, "0.9.0", "http://10.0.0.3:8080/app", null);

        assertThat(directory.members())
                .extracting(NodeInfo::name)
                .containsExactly("orders-0", "2", "10.0.0.3:8080", "4");
        assertThat(directory.label(2)).isEqualTo("2");
    }

    @Test
    void remembersTheNodesThatLeftLast() {
        announce(2, new NodeProfile("long-lived", "", 7, 0));
        for (long pid = 10; pid < 1000; pid++) {
            announce(pid, new NodeProfile("pod-" + pid, "", 7, 0));
            directory.setMembers(List.of(2L, pid));
        }
        directory.setMembers(List.of());

        assertThat(directory.departed()).hasSize(NodeDirectory.MAX_DEPARTED).allMatch(node -> node.startedAt() == null);
        assertThat(directory.label(2)).isEqualTo("2 (long-lived)");
        assertThat(directory.find(10)).isEmpty();
    }

    @Test
    void namesStayTextOnOneLine() {
        announce(2, new NodeProfile("$1 \\ {} ключ😀\r\n\u2028", "", 7, 0));

        assertThat(directory.withNames("Node 1 sees node 2, node 22 and token 2"))
                .isEqualTo("Node 1 (orders-0) sees node 2 ($1 \\ {} ключ😀), node 22 and token 2");
        assertThat(new NodeProfile("😀".repeat(5000), "", 0, 0).name()).isEqualTo("😀".repeat(100));
    }

    private void announce(long pid, @Nullable NodeProfile profile) {
        directory.announced(pid, "0.10.0", "", profile);
    }
}
