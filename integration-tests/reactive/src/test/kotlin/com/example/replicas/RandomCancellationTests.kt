package com.example.replicas

import io.omnipaxos.fixtures.JavaCommand
import io.omnipaxos.fixtures.ProcessCluster
import io.omnipaxos.fixtures.ProcessNode.Listener
import java.nio.file.Files
import java.nio.file.Path
import java.time.Duration
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir

@Tag("long")
class RandomCancellationTests {

    @Test
    fun `two replicas never share a key and leave no lock behind`(@TempDir directory: Path) {
        ProcessCluster.of(2, directory, JavaCommand.of(Replica::class.java).directory(directory)).use { cluster ->
            cluster.set(listOf("spring.main.web-application-type=none", "omnipaxos.mode=embedded", "omnipaxos.storage.type=file"))
            cluster.connect(Listener.PEER_SERVER)
            cluster.nodes().forEach { it.set("seed", Integer.getInteger("from", 0) + 100 * cluster.pid(it)) }
            cluster.start()
            cluster.nodes().forEach { assertThat(it.process().awaitExit(Duration.ofMinutes(5))).isZero }
        }

        for (pid in 1..2) {
            val result = Files.readAllLines(directory.resolve("result-$pid")).map { it.split("=") }.associate { it[0] to it[1].toInt() }
            println("Replica $pid: $result")
            assertThat(result).containsEntry("overlaps", 0).containsEntry("free keys", 2).containsKeys("cancelled inside", "cancelled while waiting")
            assertThat(listOf("completed", "cancelled inside", "cancelled while waiting").sumOf { result[it] ?: 0 }).isEqualTo(Replica.CALLS)
        }
    }
}
