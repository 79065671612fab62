package com.example.advice

import com.example.support.Database
import io.omnipaxos.internal.spring.async.AwaitedPublisher
import io.omnipaxos.leadership.Leaderships
import io.omnipaxos.lock.FencedLocks
import io.omnipaxos.spring.Exclusive
import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.RunOnce
import io.omnipaxos.spring.StaleTokenException
import io.omnipaxos.spring.WhileLeader
import io.omnipaxos.spring.propagation.WorkContextElement
import io.omnipaxos.spring.scheduling.ScheduledJobs
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.TestLeadership
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.Executors
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.extension.ExtendWith
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.stereotype.Component
import org.springframework.transaction.support.TransactionTemplate
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** Code that follows the advice of a message has its token, and is fenced where it asks for that. */
@SpringBootTest(
    properties = [
        "spring.main.web-application-type=none",
        "spring.reactor.context-propagation=auto",
        "omnipaxos.fencing.initialize-schema=always",
        "omnipaxos.scheduling.record-runs=true",
    ],
)
@AutoConfigureTestLeadership
@ExtendWith(OutputCaptureExtension::class)
@Timeout(60)
class FollowedAdviceTests @Autowired constructor(
    private val leadership: TestLeadership,
    private val leaderships: Leaderships,
    private val locks: FencedLocks,
    private val advised: Advised,
    private val probe: FenceProbe,
) {

    @ParameterizedTest
    @ValueSource(strings = ["suspending", "pipeline", "flow"])
    fun `a task that suspends or returns its pipeline is fenced on other threads`(name: String) {
        probe.refusals.clear()

        leadership.elect(name)

        await().untilAsserted { assertThat(probe.refusals).containsExactly(true) }
    }

    @Test
    fun `a blocking method passes its fence to coroutines and operators`() {
        assertThat(AwaitedPublisher.hasContextPropagation()).isTrue
        probe.refusals.clear()

        advised.bridged()
        advised.blocking()
        advised.migrateWithCoroutine()
        advised.migrateWithPipeline()

        assertThat(probe.refusals).containsExactly(true, true, true, true)
    }

    @Test
    fun `a suspending function calls a fenced blocking method under the same lock`(): Unit = runBlocking {
        probe.refusals.clear()

        advised.suspending { withContext(Dispatchers.IO) { advised.fenced() } }

        assertThat(probe.refusals).containsExactly(true)
    }

    @Test
    fun `a stated name keeps the record of an internal function`(@Autowired jobs: ScheduledJobs) {
        assertThat(jobs.find("advised.remind\$shop")).isPresent
    }

    @Test
    fun `a lock that is bound across a change of threads leaves its thread, and the advice keeps it`(output: CapturedOutput) {
        Executors.newSingleThreadExecutor().asCoroutineDispatcher().use { first ->
            runBlocking {
                locks.tryLock("order").orElseThrow().use { lock ->
                    withContext(first) { withContext(Dispatchers.Unconfined) { lock.bind().use { delay(20) } } }
                    assertThat(withContext(first) { leaderships.currentFence() }).isEmpty
                    assertThat(output.all).contains("withContext(lock.bind().use { WorkContextElement() })")

                    withContext(lock.bind().use { WorkContextElement() }) {
                        assertThat(withContext(first) { leaderships.currentFence().orElseThrow().token() }).isEqualTo(lock.fencingToken())
                    }
                    assertThat(withContext(first) { leaderships.currentFence() }).isEmpty
                }
            }
        }
    }

    /** Plays a successor that raises the fence during a transaction, and notes whether the commit is refused. */
    @Component
    class FenceProbe(private val jdbc: JdbcTemplate, private val transactions: TransactionTemplate) {

        val refusals = CopyOnWriteArrayList<Boolean>()

        fun run() {
            val failure = runCatching { transactions.execute { jdbc.update("update omnipaxos_fence set token = token + 1") } }.exceptionOrNull()
            refusals.add(failure is StaleTokenException)
        }
    }

    @Component("advised")
    class Advised(private val probe: FenceProbe) {

        @WhileLeader(name = "suspending", fenced = true)
        suspend fun task() {
            withContext(Dispatchers.Default) { probe.run() }
            awaitCancellation()
        }

        @WhileLeader(name = "flow", fenced = true)
        fun flowing(): Flow<Unit> = flow {
            withContext(Dispatchers.Default) { probe.run() }
            awaitCancellation()
        }

        @WhileLeader(name = "pipeline", fenced = true)
        fun pipeline(): Mono<Void> = elsewhere().then(Mono.never())

        @Exclusive(fenced = true)
        fun bridged() = runBlocking(WorkContextElement()) { withContext(Dispatchers.IO) { probe.run() } }

        @Exclusive(fenced = true)
        fun blocking() {
            elsewhere().block()
        }

        @RunOnce("coroutine", fenced = true)
        fun migrateWithCoroutine() = runBlocking(WorkContextElement()) { withContext(Dispatchers.IO) { probe.run() } }

        @RunOnce("pipeline", fenced = true)
        fun migrateWithPipeline() {
            elsewhere().block()
        }

        @Exclusive(key = "'order'")
        suspend fun suspending(work: suspend () -> Unit) = work()

        @Exclusive(key = "'order'", fenced = true)
        fun fenced() = probe.run()

        @LeaderOnly(job = "advised.remind\$shop")
        @Scheduled(cron = "@yearly")
        internal fun remind() {}

        private fun elsewhere() = Mono.fromCallable { probe.run() }.subscribeOn(Schedulers.boundedElastic())
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Database::class, FenceProbe::class, Advised::class)
    class Application
}
