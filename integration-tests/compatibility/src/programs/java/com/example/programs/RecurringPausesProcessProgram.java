package com.example.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.Application;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.fixtures.ProcessCluster;
import io.omnipaxos.fixtures.ProcessNode;
import io.omnipaxos.fixtures.ProcessNode.Listener;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.WhileLeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Import;

/** With the default timings, each process keeps pausing for two election timeouts, while a leader task relays messages. */
class RecurringPausesProcessProgram {

    private static final List<Integer> PIDS = List.of(1, 2, 3);
    private static final Path DIRECTORY = Path.of("recurring-pauses").toAbsolutePath();

    /** Has the token of each message. */
    private static final Path SENT = DIRECTORY.resolve("sent");

    private static final int MESSAGES_UNTIL_WARM = 120;

    private final ProcessCluster<ProcessNode> cluster = ProcessCluster.of(
            PIDS.size(),
            DIRECTORY,
            JavaCommand.withoutTestKit(Shop.class.getName(), System.getProperty("java.class.path")));

    @AfterEach
    void stopAllNodes() {
        cluster.close();
    }

    @Test
    void onlyTheFirstPauseOfANodeChangesTheLeader() throws IOException {
        Files.createDirectories(DIRECTORY);
        Files.createFile(SENT);
        cluster.set(List.of("spring.main.web-application-type=none", "spring.main.keep-alive=true"));
        cluster.connect(Listener.PEER_SERVER);
        cluster.start();
        await().until(() -> PIDS.stream().allMatch(pid -> Files.exists(DIRECTORY.resolve("ready-" + pid))));
        awaitMessages(MESSAGES_UNTIL_WARM);
        pauseEachNode();
        int before = Files.readAllLines(SENT).size();

        pauseEachNode();
        pauseEachNode();

        assertThat(Files.readAllLines(SENT).stream().skip(before - 1).distinct())
                .hasSize(1);
    }

    private void pauseEachNode() throws IOException {
        for (ProcessNode process : cluster.nodes()) {
            process.pause();
            CompletableFuture.runAsync(process::resume, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                    .join();
            awaitMessages(15);
        }
    }

    private static void awaitMessages(int further) throws IOException {
        int before = Files.readAllLines(SENT).size();
        await("further messages").until(() -> Files.readAllLines(SENT).size() >= before + further);
    }

    @Application(modules = {})
    @Import(Relay.class)
    static class Shop {

        public static void main(String[] arguments) throws IOException {
            String pid = SpringApplication.run(Shop.class, arguments)
                    .getEnvironment()
                    .getProperty("omnipaxos.pid");
            Files.createFile(DIRECTORY.resolve("ready-" + pid));
        }
    }

    static class Relay {

        @WhileLeader
        void relay(Tenure tenure) throws IOException, InterruptedException {
            while (true) {
                Files.writeString(SENT, tenure.fencingToken() + "\n", StandardOpenOption.APPEND);
                Thread.sleep(100);
            }
        }
    }
}
