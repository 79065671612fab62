package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.omnipaxos.internal.jobs.keys.CauseSignature;
import io.omnipaxos.internal.operations.overview.JobScan;
import io.omnipaxos.spring.scheduling.JobProblem.Reason;
import io.omnipaxos.spring.scheduling.KeyedCluster.Node;
import io.omnipaxos.spring.scheduling.KeyedCluster.Started;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The causes of failed keys, and the rerun of all of them. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("component")
class FailedKeysTests {

    private static final String JOB = KeyedCluster.JOB;
    private static final String EACH_MINUTE = "5 * * * * *";

    private final KeyedCluster keys = new KeyedCluster(Duration.ofMillis(100));

    @Test
    void keysAreGroupedByCauseAndEachCauseIsLogged(CapturedOutput output) {
        Node node = failing(
                60, key -> key.equals("t59") ? "no bucket" : "503 for " + key + ", request " + UUID.randomUUID());

        assertThat(node.jobs.failureCauses(JOB))
                .extracting(FailureCause::count, FailureCause::keys)
                .containsExactly(tuple(59, List.of("t0", "t1", "t10", "t11", "t12")), tuple(1, List.of("t59")));
        assertThat(output.getOut().lines().filter(line -> line.contains("ERROR") && line.contains("did not succeed")))
                .hasSize(2)
                .anyMatch(line -> line.contains("export/t59") && line.contains("no bucket"));
        assertThat(output).contains("java.lang.IllegalStateException: no bucket" + System.lineSeparator() + "\tat ");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 150})
    void theProblemOfTheJobQuotesTheMostFrequentCause(int count) {
        keys.put(JobKey.cron("earliest", "3 * * * * *", "UTC"));
        Node node = failing(count, key -> key.equals("earliest") ? "no bucket" : "no route");
        keys.pass("30s");

        assertThat(new JobScan(node.jobs).describeProblems())
                .singleElement()
                .asString()
                .startsWith("export/t")
                .contains("no route");
    }

    @Test
    void aKeyInTheMessageIsNoOtherCauseButAnHttpStatusIs() {
        List.of("a", "acme corp", "b").forEach(key -> keys.put(JobKey.cron(key, EACH_MINUTE, "UTC")));
        Node node = failing(0, key -> "HTTP " + (key.equals("b") ? 404 : 503) + " at the bank of " + key);

        assertThat(node.jobs.failureCauses(JOB))
                .extracting(FailureCause::keys)
                .containsExactly(List.of("a", "acme corp"), List.of("b"));
    }

    @Test
    void messagesWithVariableWordsAreOneCause(CapturedOutput output) {
        Node node = failing(30, key -> "no customer " + "x".repeat(1 + Integer.parseInt(key.substring(1))));

        List<FailureCause> causes = node.jobs.failureCauses(JOB);
        assertThat(causes).extracting(FailureCause::count).containsExactly(30);
        assertThat(output.getOut().lines().filter(line -> line.contains("did not succeed")))
                .hasSize(CauseSignature.MAX_WORDINGS);
        assertThat(node.jobs.rerunKeys(JOB, causes.get(0).id()).join()).isEqualTo(new KeyReruns(30, 0));
    }

    @Test
    void oneCallRerunsAllFailedKeysOnceForTheirTime() {
        Node node = failing(250, key -> "down");

        assertThat(node.jobs.rerunKeys(JOB).join()).isEqualTo(new KeyReruns(250, 0));
        assertThat(node.jobs.rerunKeys(JOB).join()).isEqualTo(new KeyReruns(0, 250));
        keys.pass("20s");

        assertThat(keys.started).extracting(Started::key).containsExactlyInAnyOrderElementsOf(keys.table.keySet());
        assertThat(keys.started).extracting(Started::scheduled).containsOnly(at("00:05"));
        assertThat(node.jobs.failureCauses(JOB)).isEmpty();
    }

    @Test
    void theKeysOfOneCauseAreRerun() {
        Node node = failing(5, key -> key.equals("t3") ? "no bucket" : "down");

        node.jobs.rerunKeys(JOB, node.jobs.failureCauses(JOB).get(1).id()).join();
        keys.pass("2s");

        assertThat(keys.started).extracting(Started::key).containsExactly("t3");
    }

    @Test
    void theLatestMissedTimeIsRerun() {
        keys.put(JobKey.cron("a", "5 0/10 * * * *", "UTC"));
        Node first = keys.node();
        keys.pass("2s");
        first.crash();
        keys.pass("15m");
        Node node = keys.node();
        keys.pass("5s");
        assertThat(node.jobs.failureCauses(JOB))
                .extracting(FailureCause::reason)
                .containsExactly(Reason.MISSED);

        node.jobs.rerunKeys(JOB).join();
        keys.pass("2s");

        assertThat(keys.times("a")).containsExactly("10:05");
    }

    @Test
    void aKeyWhoseLaterRunHasSucceededIsNotRerun() {
        Node node = failing(2, key -> "down");
        keys.pass("1m");
        node.work = key -> {
            throw new IllegalStateException("down");
        };
        node.jobs.rerun(JOB + "/t0", at("00:05")).join();
        keys.pass("2s");

        assertThat(node.jobs.rerunKeys(JOB).join()).isEqualTo(new KeyReruns(0, 1));
    }

    @Test
    void aKeyWhoseNextRunIsAboutToStartIsNotRerun() {
        Node node = failing(1, key -> "down");
        keys.pass("54s");

        assertThat(node.jobs.rerunKeys(JOB).join()).isEqualTo(new KeyReruns(0, 1));
    }

    @Test
    void pausedAndRemovedKeysAreNotRerun() {
        Node node = failing(3, key -> "down");
        node.jobs.pause(JOB + "/t0").join();
        keys.table.remove("t1");
        keys.pass("10s");

        assertThat(node.jobs.rerunKeys(JOB).join()).isEqualTo(new KeyReruns(1, 1));
        keys.pass("2s");

        assertThat(keys.started).extracting(Started::key).containsExactly("t2");
    }

    @Test
    void theKeysOfAPausedJobAreNotRerun() {
        Node node = failing(3, key -> "down");
        node.jobs.pause(JOB).join();

        assertThat(node.jobs.rerunKeys(JOB).join()).isEqualTo(new KeyReruns(0, 3));
        keys.pass("2s");

        assertThat(keys.started).isEmpty();
    }

    @Test
    void onlyAKeyedJobIsRerun() {

        Node node = failing(1, key -> "down");

        assertThatThrownBy(node.jobs.rerunKeys(JOB + "/t0")::join).hasCauseInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aLineBreakInAMessageBeginsNoLineOfTheLog(CapturedOutput output) {
        failing(1, key -> "down\nINFO forged");

        assertThat(output).contains("down\\u000AINFO forged").doesNotContain("\nINFO forged");
    }

    /** Lets all keys fail at 00:05, and returns at 00:10 with a handler that succeeds. */
    private Node failing(int count, Function<String, String> message) {
        IntStream.range(0, count).forEach(i -> keys.put(JobKey.cron("t" + i, EACH_MINUTE, "UTC")));
        Node node = keys.node();
        node.work = key -> {
            throw new IllegalStateException(message.apply(key));
        };
        keys.pass("10s");
        node.work = key -> {};
        keys.started.clear();
        return node;
    }

    private static Instant at(String time) {
        return Instant.parse("2027-01-01T00:" + time + "Z");
    }
}
