package io.omnipaxos.spring.scheduling;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.spring.scheduling.KeyedCluster.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A key moves between nodes that list different schedules for it. Virtual time begins at 00:00:00. */
@Tag("component")
class KeyDisagreementTests {

    private final KeyedCluster keys = new KeyedCluster(Duration.ofMillis(500));

    @Test
    void aNodeOnStandbyLeavesANewKeyToTheOthersAlthoughItListsItFirst() {
        KeyedCluster.Node working = keys.node();
        keys.pass("10S");
        KeyedCluster.Node standby = keys.node();
        standby.directory.setOnStandby(true);
        working.supplier = List::of;
        keys.put(JobKey.at("a", keys.cluster.now));
        keys.pass("20S");
        assertThat(keys.started).isEmpty();

        working.supplier = standby.supplier;
        keys.pass("20S");

        assertThat(keys.started).singleElement().matches(run -> run.node() == working.process.pid);
        assertThat(standby.declared).containsKey(KeyNames.leadership(KeyedCluster.JOB, "a"));
    }

    @Test
    void timeThatTheHolderDoesNotListIsOverdueAlthoughItStartsOtherKeys() {
        JobKey frequent = JobKey.cron("frequent", "*/10 * * * * *", UTC);
        Node behind = keys.node();
        behind.supplier = () -> List.of(frequent, JobKey.at("a", Instant.parse("2027-02-01T00:00:00Z")));
        keys.pass("3s");
        Node ahead = keys.node();
        ahead.supplier = () -> List.of(frequent, JobKey.at("a", Instant.parse("2027-01-01T00:00:20Z")));

        keys.pass("5m");

        assertThat(keys.times("a")).isEmpty();
        assertThat(ahead.status("a").problem()).isNotNull();
    }

    @Test
    void formerScheduleDoesNotStartATimeThatIsRecordedAsSkipped() {
        Node behind = keys.node();
        behind.supplier = () -> List.of(JobKey.cron("a", "*/10 * * * * *", UTC));
        keys.pass("18s");
        behind.setSession(false);
        keys.pass("3s");
        Node ahead = keys.node();
        ahead.supplier = () -> List.of(JobKey.cron("a", "0 * * * * *", UTC));
        keys.pass("4s");
        long skipped = Instant.parse("2027-01-01T00:00:20Z").toEpochMilli();
        assertThat(keys.record("a").passedTimes()).anyMatch(times -> times.spans(skipped));

        ahead.freeze();
        behind.setSession(true);
        keys.pass("8s");

        assertThat(keys.times("a")).containsExactly("00:10", "00:30");
    }
}
