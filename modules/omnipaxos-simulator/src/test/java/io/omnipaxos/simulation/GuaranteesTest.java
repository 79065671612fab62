package io.omnipaxos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** States how each documented guarantee is checked, and keeps that in step with the page of guarantees. */
@Tag("component")
class GuaranteesTest {

    private static final String FIRST_TABLE = "| guarantee |";

    /** The first table: the invariant that the simulator checks, and deliberate defects that it must find. */
    private static final List<Simulated> SIMULATED = List.of(
            simulated(
                    "No split brain",
                    "Two leases are never valid at the same instant of true time. A node promises no other ballot"
                            + " until its grant expires, even across a restart.",
                    Mutation.LEASE_BY_ONE_GRANT_TOO_FEW,
                    Mutation.NO_WAIT_AFTER_A_RESTART),
            simulated(
                    "Each new leader has a higher fencing token",
                    "Each ballot has one leader and one token, and both increase, also after a restore.",
                    Mutation.OPERATOR_TOKENS_CONTINUE_AT_THE_BACKUP),
            simulated(
                    "A leader is elected",
                    "There is a leader if all members reach only one of them, and after all faults have ended.",
                    Mutation.UNHAPPY_FOLLOWER_GRANTS),
            simulated(
                    "A leader whose disk stalls",
                    "After a single fault, leadership and names move within a bound.",
                    Mutation.SESSION_STALLED_LEADER_KEEPS_LEADING,
                    Mutation.SESSION_SLOW_LEADER_KEEPS_LEADING,
                    Mutation.SESSION_STALLED_NODE_RENEWS),
            simulated(
                    "In a planned handover",
                    "Work that ends within the drain timeout has ended before another node leads, unless its "
                            + "lease expired.",
                    Mutation.RELEASED_WITHOUT_DRAINING),
            simulated(
                    "A decided entry is the same",
                    "Decided entries are compared at each write. Nothing is promised, acknowledged, decided or "
                            + "applied that a power failure at that instant would lose.",
                    Mutation.OWN_LOG_KEPT_AGAINST_A_NEWER_ROUND,
                    Mutation.PROMISE_SENT_BEFORE_SYNC,
                    Mutation.LEADER_COUNTS_ITSELF_BEFORE_SYNC),
            simulated(
                    "An acknowledged command",
                    "It is applied once, at the index in its response, and by every later leader. A restarted "
                            + "node finds everything that was reported as durable.",
                    Mutation.SESSIONS_LEFT_OUT_OF_SNAPSHOTS,
                    Mutation.RECORD_NOT_FORCED),
            simulated(
                    "A refused command",
                    "No node applies it, before or after the refusal.",
                    Mutation.REFUSED_THOUGH_PROPOSED),
            simulated(
                    "The commands of a client",
                    "A command is applied before its acknowledgement, and never again.",
                    Mutation.REPETITIONS_APPLIED),
            simulated(
                    "A read after `readBarrier()`",
                    "The clients' history is linearizable (Wing and Gong's search with Lowe's memoization).",
                    Mutation.STALE_READS),
            simulated(
                    "A name or lock has at most one holder",
                    "No assignment ends while its holder may act, and no session while a confirmed lease holds. "
                            + "Nothing is held beyond that lease, and tokens increase.",
                    Mutation.SESSION_EXPIRED_EARLY,
                    Mutation.SESSION_LOCK_HELD_WITHOUT_A_LEASE),
            simulated(
                    "The token of a lock is above",
                    "A token is unique, and above all that were granted before its request or its predecessor's release.",
                    Mutation.TICKET_TOKEN_IS_THE_NUMBER_OF_THE_WAITER),
            simulated(
                    "A command made under a name",
                    "An applied write has all its tokens in the model, and a holder's write is never rejected.",
                    Mutation.SESSION_ONLY_THE_INNERMOST_TOKEN_FENCES,
                    Mutation.SESSION_NAME_TOKENS_MISSING_AFTER_A_SNAPSHOT),
            simulated(
                    "Lock calls are linearizable",
                    "The queues equal the model's. Each result follows from a log entry of that call's request.",
                    Mutation.SESSION_WAITERS_SERVED_OUT_OF_ORDER,
                    Mutation.SESSION_TIMEOUT_REPORTED_FOR_A_FREE_LOCK),
            simulated(
                    "A key stays taken",
                    "The kept keys equal the model's, and each command carries the time that its caller set.",
                    Mutation.SESSION_CLOSE_IGNORES_KEEP_UNTIL),
            simulated(
                    "A forced release",
                    "Operators release random locks, and no assignment ends while its holder may act. A holder "
                            + "releases a revoked lock promptly.",
                    Mutation.SESSION_FORCED_RELEASE_FREES_A_LIVE_HOLDERS_KEY,
                    Mutation.SESSION_DATABASE_FORCED_RELEASE_FREES_A_LIVE_HOLDERS_KEY,
                    Mutation.SESSION_REVOCATION_NOT_NOTICED),
            simulated(
                    "A lock that is held at shutdown",
                    "A process sends no release or close for something that it may still act under.",
                    Mutation.SESSION_CLOSED_WITH_HELD_LOCKS),
            simulated(
                    "The names and locks of a crashed node",
                    "A close ends the same assignments as in the model. After a single crash, all names have a "
                            + "holder within a bound.",
                    Mutation.SESSION_CLOSE_LEAVES_ITS_LOCKS),
            simulated(
                    "A node keeps its names and locks",
                    "After a single crash, all other nodes still have their sessions.",
                    Mutation.SESSION_ENDED_BY_A_MISSED_RENEWAL),
            simulated(
                    "Nodes keep their locks and named leaderships",
                    "After all nodes were isolated for longer than a session, each still has its session.",
                    Mutation.SESSION_OUTAGE_COUNTED_AGAINST_SESSIONS));

    /** The other tables: the method, and the test classes. */
    private static final List<Tested> TESTED = List.of(
            tested(
                    "A leader is elected while one candidate",
                    "Random scenarios must recover after their faults, and real processes must make progress.",
                    "DatabaseSimulationTest",
                    "FaultSuiteTests"),
            tested(
                    "During an outage",
                    "Statements fail or hang in simulation, and real servers restart.",
                    "DatabaseOutageTest",
                    "DatabaseResumptionTest",
                    "DatabaseSimulationTest",
                    "FaultSuiteTests"),
            tested(
                    "A failover is an outage",
                    "Replicas stay with the former primary, in simulation and on PostgreSQL.",
                    "DatabaseFailoverTest",
                    "DatabaseSimulationTest",
                    "FaultSuiteTests"),
            tested(
                    "With the ticket table",
                    "Random scenarios with tickets, and one contract on every database.",
                    "LockSimulationTest",
                    "TicketLocksTest",
                    "FencedLocksTests"),
            tested(
                    "If commits are lost",
                    "The tables are rolled back in simulation, and a dump is restored under real processes.",
                    "DatabaseSimulationTest",
                    "DatabaseNamesTest",
                    "FaultSuiteTests"),
            tested(
                    "A cron time starts at most once",
                    "In virtual time, also with schedulers that wrap tasks, and on real processes.",
                    "JobSimulationTests",
                    "JobTimingTests",
                    "JobHistoryTest",
                    "RunSimulationTests",
                    "FaultSuiteTests"),
            tested(
                    "A run is recorded as succeeded only if",
                    "The whole table of outcomes, each way of ending a run on three databases, and the application's tables in the fault suite.",
                    "RunFactsTests",
                    "H2RunOutcomeTests",
                    "FaultSuiteTests"),
            tested(
                    "Every cron time starts",
                    "Under random faults and operator actions.",
                    "JobTimingTests",
                    "JobSafetyTests",
                    "FaultSuiteTests"),
            tested(
                    "A job's fencing token never decreases",
                    "Under random faults, while jobs move between leaderships.",
                    "JobMoveSimulationTests",
                    "FaultSuiteTests"),
            tested(
                    "A run continues through an outage",
                    "Leases are suspended and ended during runs, and the database restarts and fails over under real processes.",
                    "AwaitedRunTests",
                    "FaultSuiteTests"),
            tested(
                    "No run starts for 45 seconds",
                    "In simulated time, and on real processes that are paused and cut off.",
                    "AwaitedRunTests",
                    "FaultSuiteTests"),
            tested(
                    "With `waitForUnfinished`",
                    "Under random outages and pauses, and on real processes that are paused, cut off and killed.",
                    "AwaitedRunTests",
                    "FaultSuiteTests"),
            tested(
                    "A method that is adopted from ShedLock",
                    "Contexts with and without the library share ShedLock's table, which is read on each database and in several time zones. Real processes go from original to adopted and back, beside a control.",
                    "ShedLockAdoptionTests",
                    "ShedLockTableTests",
                    "AdoptionScenario"),
            tested(
                    "A run that ignores its timeout",
                    "Runs hang and ignore interrupts.",
                    "JobTimeoutTests",
                    "AbandonedRunTests",
                    "RunTests",
                    "LeadershipContract"),
            tested(
                    "If a job does not run",
                    "The real meters are fed to promtool, for each way in which a job can fail to run.",
                    "JobPromiseTests"),
            tested(
                    "The instant of a `JobKey.at` starts at most once",
                    "Under random faults and changing keys.",
                    "KeyedJobFaultTests",
                    "KeyedJobSimulationTests",
                    "KeyEdgeCaseTests"),
            tested(
                    "A removed key finishes its run",
                    "Keys are removed, and every fifth seed of the random sessions declares and undeclares names.",
                    "KeyedJobSimulationTests",
                    "KeyedJobsTests",
                    "InternalNamesTest",
                    "RandomSessionsTest"),
            tested(
                    "A failing or hung supplier",
                    "Suppliers hang and return invalid keys.",
                    "KeyListingTests",
                    "KeyListTests"),
            tested(
                    "An id is recorded only after",
                    "The work fails or succeeds, and is called again.",
                    "RunOnceTests",
                    "RunOnceRecordsTests",
                    "RunOnceShutdownTests"),
            tested(
                    "If the running node fails",
                    "A real process is killed during its work, which another must complete.",
                    "RunOnceTests",
                    "FaultSuiteTests"),
            tested(
                    "The transaction around a fenced method",
                    "Fenced methods run on a real node and database.",
                    "RunOnceTests",
                    "PostgresRunOnceTests"),
            tested("No id is evicted", "The records are filled beyond their limit.", "RunOnceRecordsTests"),
            tested(
                    "No transaction of a former holder commits",
                    "The real protocol runs on a model of the table in every order of its steps, and each of nine"
                            + " removed or weakened steps must cause a violation. Locking and isolation are checked on H2, "
                            + "PostgreSQL and MariaDB beside an unfenced control, and with Hibernate. Real processes are "
                            + "killed and paused around their commits. MySQL itself is not tested.",
                    "FenceInterleavingTests",
                    "FencedTransactionContract",
                    "FencedJpaTests",
                    "FaultSuiteTests"),
            tested(
                    "A fenced transaction ends on the server",
                    "In the middle of a statement, behind a silent holder, and beside healthy transactions.",
                    "PostgresFencedTransactionTests",
                    "MariaDbFencedTransactionTests",
                    "OpenTransactionsTests"),
            tested(
                    "A job's own transaction commits at most once",
                    "Commits and their confirmations are lost on a real node, with reruns, retries, requested "
                            + "runs and inner transactions. The fault suite counts the rows of a job.",
                    "ExactlyOnceTests",
                    "FaultSuiteTests"),
            tested(
                    "A lock is held until its transaction completes",
                    "A counter is incremented through FencedLocks, the lock registry, ShedLock and @Exclusive, "
                            + "and locks are lost just before the commit. Hibernate's flush and open-in-view are covered. "
                            + "JTA is not tested.",
                    "TransactionalLocksTests",
                    "ExclusiveTransactionTests",
                    "JpaLockTests"));

    @Test
    void eachGuaranteeHasAnInvariantAndADefect() throws IOException {
        assertThat(guarantees(true))
                .as("one entry in SIMULATED for each row of the first table in guarantees.md")
                .zipSatisfy(SIMULATED, (guarantee, check) -> {
                    assertThat(guarantee).startsWith(check.guarantee());
                    assertThat(check.invariant()).isNotBlank();
                    assertThat(check.defects()).isNotEmpty();
                });
    }

    @Test
    void eachOtherGuaranteeHasTests() throws IOException {
        Set<String> files = testFiles();

        assertThat(guarantees(false))
                .as("one entry in TESTED for each row of the other tables in guarantees.md")
                .zipSatisfy(TESTED, (guarantee, check) -> {
                    assertThat(guarantee).startsWith(check.guarantee());
                    assertThat(check.method()).isNotBlank();
                    assertThat(check.tests()).isNotEmpty().allMatch(test -> files.contains(test + ".java"));
                });
    }

    /** Returns the rows of the first table of guarantees, or those of all others, without link targets. */
    private static List<String> guarantees(boolean first) throws IOException {
        List<String> rows = new ArrayList<>();
        boolean selected = false;
        for (String line : Files.readAllLines(Repository.file("docs/internals/guarantees.md"))) {
            if (line.endsWith("| further assumption |")) {
                selected = line.startsWith(FIRST_TABLE) == first;
            } else if (!line.startsWith("|")) {
                selected = false;
            } else if (selected && line.startsWith("| ")) {
                rows.add(line.substring(2).replaceAll("\\[(.*?)]\\(.*?\\)", "$1"));
            }
        }
        return rows;
    }

    private static Set<String> testFiles() {
        return Repository.allTestSources()
                .map(file -> file.getFileName().toString())
                .collect(Collectors.toSet());
    }

    private static Simulated simulated(String guarantee, String invariant, Mutation... defects) {
        return new Simulated(guarantee, invariant, List.of(defects));
    }

    private static Tested tested(String guarantee, String method, String... tests) {
        return new Tested(guarantee, method, List.of(tests));
    }

    private record Simulated(String guarantee, String invariant, List<Mutation> defects) {}

    private record Tested(String guarantee, String method, List<String> tests) {}
}
