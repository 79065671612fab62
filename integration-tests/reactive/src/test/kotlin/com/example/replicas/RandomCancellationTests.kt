package com.example.replicas

import io.omnipaxos.fixtures.ChildProcess
import io.omnipaxos.fixtures.FreePorts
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
        val ports = listOf(FreePorts.one(), FreePorts.one())
        val replicas = (1..2).map { start(it, ports, directory) }
        try {
            replicas.forEach { assertThat(it.awaitExit(Duration.ofMinutes(5))).isZero }
        } finally {
            replicas.forEach { it.close() }
        }

        for (pid in 1..2) {
            val result = Files.readAllLines(directory.resolve("result-$pid")).map { it.split("=") }.associate { it[0] to it[1].toInt() }
            println("Replica $pid: $result")
            assertThat(result).containsEntry("overlaps", 0).containsEntry("free keys", 2).containsKeys("cancelled inside", "cancelled while waiting")
            assertThat(listOf("completed", "cancelled inside", "cancelled while waiting").sumOf { result[it] ?: 0 }).isEqualTo(Replica.CALLS)
        }
    }

    private fun start(pid: Int, ports: List<Int>, directory: Path): ChildProcess {
        val properties = listOf(
            "seed=${Integer.getInteger("from", 0) + 100 * pid}",
            "spring.main.web-application-type=none",
            "omnipaxos.mode=embedded",
            "omnipaxos.pid=$pid",
            "omnipaxos.storage.type=file",
            "omnipaxos.storage.directory=data-$pid",
            "omnipaxos.transport.address=127.0.0.1",
            "omnipaxos.transport.port=${ports[pid - 1]}",
        ) + ports.mapIndexed { index, port -> "omnipaxos.peers.${index + 1}=http://127.0.0.1:$port" }
        val command = ChildProcess.java() + listOf("-cp", System.getProperty("java.class.path"), Replica::class.java.name)
        return ChildProcess.start(ProcessBuilder(command + properties.map { "--$it" }).directory(directory.toFile()), directory.resolve("$pid.log"))
    }
}
