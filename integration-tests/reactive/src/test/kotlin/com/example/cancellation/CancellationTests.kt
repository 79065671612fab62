package com.example.cancellation

import com.example.support.FakeReactiveTransactions
import com.example.support.Gate
import io.omnipaxos.leadership.Leaderships
import io.omnipaxos.lock.FencedLocks
import io.omnipaxos.service.job.RunRecord.Outcome
import io.omnipaxos.spring.Exclusive
import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.LockLostException
import io.omnipaxos.spring.LockTakenException
import io.omnipaxos.spring.scheduling.ScheduledJobs
import io.omnipaxos.spring.scheduling.ScheduledRun
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.TestJobs
import io.omnipaxos.spring.test.TestLeadership
import java.time.Duration
import java.time.Instant
import java.util.concurrent.CopyOnWriteArrayList
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.stereotype.Component
import org.springframework.transaction.annotation.EnableTransactionManagement
import org.springframework.transaction.annotation.Transactional
import reactor.core.publisher.Mono

/** A cancelled coroutine keeps its lock or its admission until it has completed. */
@SpringBootTest(properties = ["omnipaxos.scheduling.record-runs=true", "spring.main.web-application-type=none"])
@AutoConfigureTestLeadership
@Timeout(60)
class CancellationTests @Autowired constructor(
    private val leadership: TestLeadership,
    private val leaderships: Leaderships,
    private val locks: FencedLocks,
    private val orders: Orders,
    private val transactions: FakeReactiveTransactions,
) {

    private val gate = Gate()

    @AfterEach
    fun openGate() = gate.open()

    @ParameterizedTest
    @ValueSource(strings = ["function", "transactional", "leader-only", "nested proxy", "flow", "transactional flow", "leader-only flow"])
    fun `the lock is released only when the cancelled work has completed`(kind: String): Unit = runBlocking {
        leadership.elect()
        val work: suspend () -> Unit = { withContext(Dispatchers.IO) { gate.pass() } }
        val caller = launch(Dispatchers.Default) {
            when (kind) {
                "function" -> orders.ship(work)
                "transactional" -> orders.inTransaction(work)
                "leader-only" -> orders.onLeader(work)
                "nested proxy" -> orders.ship { orders.unguarded(work) }
                "flow" -> orders.stream(work).collect()
                "transactional flow" -> orders.streamInTransaction(work).collect()
                else -> orders.streamOnLeader(work).collect()
            }
        }
        gate.awaitEntry()

        caller.cancelAndJoin()

        await().during(BRIEFLY).until { isTaken() }
        gate.open()
        await().until { !isTaken() }
    }

    @Test
    fun `a function that gives up on a proxied call returns and keeps the lock for it`(): Unit = runBlocking {
        orders.ship {
            coroutineScope {
                val call = launch(Dispatchers.IO) { orders.unguarded { gate.pass() } }
                gate.awaitEntry()
                call.cancel()
            }
        }

        assertThat(isTaken()).isTrue
        gate.open()
        await().until { !isTaken() }
    }

    @Test
    fun `a coroutine of another scope does not keep the lock`(): Unit = runBlocking {
        orders.ship {
            CoroutineScope(currentCoroutineContext()).launch(NonCancellable + Dispatchers.IO) { gate.pass() }
            gate.awaitEntry()
        }

        assertThat(isTaken()).isFalse
    }

    @Test
    fun `a handover waits for a call whose caller has gone`(): Unit = runBlocking {
        val token = leadership.elect().fencingToken()
        val caller = launch(Dispatchers.IO) { orders.onLeader { gate.pass() } }
        gate.awaitEntry()
        caller.cancelAndJoin()

        val resigned = leadership.resign()

        await().during(BRIEFLY).until { leadership.holdsLease(token) }
        gate.open()
        assertThat(resigned.join()).isTrue
    }

    @Test
    fun `a stopped run of a job lasts until its coroutine has completed`(@Autowired jobs: ScheduledJobs, @Autowired report: Report) {
        report.gates.add(gate)
        leadership.elect()
        jobs.requestRun("report").join()
        gate.awaitEntry()

        jobs.cancel("report").join()

        val run = { jobs.find("report").orElseThrow().runs().last() }
        await().during(Duration.ofSeconds(1)).until { run().isRunning }
        gate.open()
        await().until { run().outcome() == Outcome.CANCELLED }
    }

    @Test
    fun `a flow has the token on any dispatcher and its collector does not`(): Unit = runBlocking(Dispatchers.Unconfined) {
        val ofCollector = mutableListOf<Boolean>()
        val ofFlow = mutableListOf<Boolean>()

        orders.streamInTransaction { withContext(Dispatchers.IO) { ofFlow.add(leaderships.currentFence().isPresent) } }
            .collect { ofCollector.add(leaderships.currentFence().isPresent) }

        assertThat(ofFlow).containsExactly(true)
        assertThat(ofCollector).containsExactly(false)
        assertThat(isTaken()).isFalse
    }

    @Test
    fun `a flow that has lost its lock fails and is rolled back`(): Unit = runBlocking {
        val failure = runCatching { orders.streamInTransaction { leadership.loseLock("order") }.collect() }.exceptionOrNull()

        assertThat(failure).isInstanceOf(LockLostException::class.java)
        assertThat(transactions.calls).endsWith("begin", "rollback")
    }

    @Test
    fun `a flow is a job`(@Autowired jobs: TestJobs) {
        leadership.elect()

        val result = jobs.run("export", Instant.EPOCH)

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED)
        assertThat(result.failure()).hasMessage("no data for " + Instant.EPOCH)
    }

    @Test
    fun `a flow may emit null`(): Unit = runBlocking {
        assertThat(orders.values(1, null, 3).toList()).containsExactly(1, null, 3)
    }

    @Test
    fun `a caller is not refused by the call that it has just cancelled`(): Unit = runBlocking(Dispatchers.Default) {
        val caller = launch { orders.ship { gate.pass() } }
        gate.awaitEntry()
        caller.cancelAndJoin()

        val next = async(start = UNDISPATCHED) { orders.ship {} }
        gate.open()

        next.await()
    }

    @ParameterizedTest
    @ValueSource(strings = ["function", "flow", "mono", "blocking holder"])
    fun `a coroutine that the holder wakes on its own thread does not enter the lock`(kind: String): Unit = runBlocking {
        val signal = CompletableDeferred<Unit>()
        val waiter = async(Dispatchers.Unconfined) {
            signal.await()
            runCatching {
                when (kind) {
                    "flow" -> orders.stream {}.collect()
                    "mono" -> orders.mono().awaitSingleOrNull()
                    else -> orders.ship {}
                }
            }.exceptionOrNull()
        }

        if (kind == "blocking holder") {
            orders.blocking {
                signal.complete(Unit)
                await().until { waiter.isCompleted }
            }
        } else {
            orders.ship {
                withContext(Dispatchers.IO) { signal.complete(Unit) }
                waiter.join()
            }
        }

        assertThat(waiter.await()).isInstanceOf(LockTakenException::class.java)
    }

    @Test
    fun `the holder enters again however it waits`(): Unit = runBlocking(Dispatchers.Unconfined) {
        orders.ship {
            orders.ship { orders.stream { orders.ship {} }.collect() }
            orders.mono().awaitSingleOrNull()
            withContext(Dispatchers.IO) {
                orders.mono().block()
                runBlocking { orders.ship {} }
            }
        }
        orders.blocking { runBlocking { orders.ship {} } }
    }

    private fun isTaken() = locks.tryLock("order").map { it.close() }.isEmpty

    @Component
    class Orders {

        @Exclusive(key = "'order'")
        fun blocking(work: () -> Unit) = work()

        @Exclusive(key = "'order'")
        fun mono(): Mono<Int> = Mono.just(1)

        @Exclusive(key = "'order'")
        fun values(vararg values: Int?): Flow<Int?> = flowOf(*values)

        @Exclusive(key = "'order'")
        suspend fun ship(work: suspend () -> Unit) = work()

        @Exclusive(key = "'order'")
        @Transactional
        suspend fun inTransaction(work: suspend () -> Unit) = work()

        @Exclusive(key = "'order'")
        @LeaderOnly
        suspend fun onLeader(work: suspend () -> Unit) = work()

        suspend fun unguarded(work: suspend () -> Unit) = work()

        @Exclusive(key = "'order'")
        fun stream(work: suspend () -> Unit): Flow<Unit> = flow { emit(work()) }

        @Exclusive(key = "'order'")
        @Transactional
        fun streamInTransaction(work: suspend () -> Unit): Flow<Unit> = flow { emit(work()) }

        @Exclusive(key = "'order'")
        @LeaderOnly
        fun streamOnLeader(work: suspend () -> Unit): Flow<Unit> = flow { emit(work()) }
    }

    @Component
    class Report {

        val gates = CopyOnWriteArrayList<Gate>()

        @LeaderOnly(job = "report")
        @Scheduled(cron = "0 0 2 29 2 *")
        suspend fun write() = withContext(Dispatchers.IO) { gates.removeAt(0).pass() }

        @LeaderOnly(job = "export")
        @Scheduled(cron = "0 0 2 29 2 *")
        fun export(): Flow<Int> = flow {
            emit(1)
            withContext(Dispatchers.IO) { error("no data for " + ScheduledRun.current().orElseThrow().scheduledTime()) }
        }
    }

    private companion object {
        val BRIEFLY: Duration = Duration.ofMillis(150)
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @EnableTransactionManagement
    @Import(Orders::class, Report::class, FakeReactiveTransactions::class)
    class Application
}
