package io.omnipaxos.internal.autoconfigure.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Each test causes a message about the members or their storage, and does what it says. The result is one cluster with its data. */
@ExtendWith(OutputCaptureExtension.class)
abstract class AdviceScenarios {

    static final String MEMBER = "pid=# peers.1=@1 peers.2=@2 peers.3=@3 ";

    static final String SECRET = "transport.shared-secret=a-secret-of-this-test-alone-0123456789 ";

    final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    final String inDatabase = "mode=database test.database=" + url + " ";

    List<Machine> machines;
    CapturedOutput output;
    private int loggedBefore;

    @BeforeEach
    void createMachines(@TempDir Path root, CapturedOutput captured) {
        List<Integer> ports = FreePorts.find(5);
        machines = IntStream.range(0, 5)
                .mapToObj(number -> new Machine(number, root, ports))
                .toList();
        output = captured;
    }

    @AfterEach
    void stopAll() {
        machines.forEach(Machine::stop);
    }

    Machine app(int number) {
        return machines.get(number);
    }

    List<Machine> running() {
        return machines.stream().filter(Machine::isRunning).toList();
    }

    void start(String properties, int... numbers) {
        IntStream.of(numbers).forEach(number -> app(number).start(properties));
    }

    void createCluster(String properties, int... numbers) {
        start(properties, numbers);
        await().ignoreExceptions().untilAsserted(() -> app(numbers[0]).orders().put("first", "paid"));
        assertOneCluster();
    }

    /** Expects the parts of the advice in this order, in a warning or in the report of a failed start. */
    void cause(int number, String mistake, String... advice) {
        cause(() -> app(number).start(mistake), advice);
    }

    void cause(Runnable mistake, String... advice) {
        loggedBefore = output.getAll().length();
        Throwable failure = catchThrowable(mistake::run);
        await().untilAsserted(() ->
                assertThat(sinceMistake()).as("startup failure: %s", failure).containsSubsequence(advice));
    }

    String sinceMistake() {
        return output.getAll().substring(loggedBefore);
    }

    void assertOneCluster() {
        String latest = UUID.randomUUID().toString();
        await().ignoreExceptions().untilAsserted(() -> {
            running().get(0).orders().put("latest", latest);
            assertThat(running()).allSatisfy(machine -> {
                assertThat(machine.status().withoutVote()).isNull();
                assertThat(machine.orders().get("first")).contains("paid");
                assertThat(machine.orders().get("latest")).contains(latest);
            });
            assertThat(running()).filteredOn(Machine::isLeader).hasSize(1);
        });
    }
}
