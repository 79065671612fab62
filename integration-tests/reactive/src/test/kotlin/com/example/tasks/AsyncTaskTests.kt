package com.example.tasks

import com.example.support.FakeReactiveTransactions
import com.example.support.Gate
import io.omnipaxos.internal.spring.work.LeaderTasks
import io.omnipaxos.internal.spring.work.TaskStatus
import io.omnipaxos.leadership.Leaderships
import io.omnipaxos.leadership.Tenure
import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.WhileLeader
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.TestLeadership
import java.time.Duration
import java.util.concurrent.CompletableFuture
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.CountDownLatch
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.runInterruptible
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.stereotype.Component
import org.springframework.transaction.annotation.EnableTransactionManagement
import org.springframework.transaction.annotation.Transactional
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** A suspending or reactive task has the life cycle of a blocking one. Each style runs under a name of its own. */
@SpringBootTest(properties = ["spring.main.web-application-type=none"])
@AutoConfigureTestLeadership
@Timeout(60)
class AsyncTaskTests @Autowired constructor(
    private val leadership: TestLeadership,
    private val leaderships: Leaderships,
    private val registry: LeaderTasks,
    private val tasks: Tasks,
    private val units: Units,
) {

    private val calls = CopyOnWriteArrayList<String>()
    private val gate = Gate()

    @AfterEach
    fun openGate() = gate.open()

    @ParameterizedTest
    @ValueSource(strings = ["suspending", "flow", "flux", "mono"])
    fun `a task has the token on other threads and is cancelled with its leadership`(style: String) {
        tasks.work = {
            withContext(Dispatchers.Default) { calls.add("runs " + leadership.fencingToken()) }
            awaitCancellation { calls.add("cancelled") }
        }
        tasks.pipeline = Mono.fromCallable { calls.add("runs " + leadership.fencingToken()) }
            .subscribeOn(Schedulers.parallel())
            .then(Mono.never<Void>())
            .doOnCancel { calls.add("cancelled") }

        val token = leadership.elect(style).fencingToken()
        await().until { calls.isNotEmpty() }
        leadership.revoke(style)

        await().untilAsserted { assertThat(calls).containsExactly("runs $token", "cancelled") }
        assertThat(status(style).totalFailures()).isEqualTo(failuresBefore[style] ?: 0)
    }

    @ParameterizedTest
    @ValueSource(strings = ["suspending", "flow", "flux", "mono"])
    fun `a task that fails is restarted`(style: String) {
        val attempts = AtomicInteger()
        tasks.work = { if (attempts.incrementAndGet() == 1) error("no broker") else awaitCancellation() }
        tasks.pipeline = Mono.defer { if (attempts.incrementAndGet() == 1) Mono.error(IllegalStateException()) else Mono.never() }

        leadership.elect(style)

        await().until { attempts.get() == 2 }
        assertThat(status(style).lastFailure()).contains("IllegalStateException")
    }

    @ParameterizedTest
    @ValueSource(strings = ["suspending", "flow"])
    fun `a handover waits for the cleanup of a coroutine`(style: String) {
        tasks.work = {
            calls.add("runs")
            awaitCancellation { gate.pass() }
        }
        val token = leadership.elect(style).fencingToken()
        await().until { calls.isNotEmpty() }

        val resigned = leaderships.get(style).resign()

        gate.awaitEntry()
        await().during(Duration.ofMillis(150)).until { leaderships.get(style).holdsLease(token) }
        gate.open()
        assertThat(resigned.join()).isTrue
    }

    @ParameterizedTest
    @ValueSource(strings = ["leader-only", "transaction", "pipeline"])
    fun `a handover lets the open unit finish and begins no other`(kind: String) {
        val style = if (kind == "pipeline") "mono" else "suspending"
        val response = CompletableFuture<Unit>()
        val batch = Mono.fromRunnable<Unit> { calls.add("sent") }
            .then(Mono.fromFuture(response, true))
            .then(Mono.fromRunnable<Void> { calls.add("deleted") })
        tasks.work = {
            while (true) {
                if (kind == "transaction") units.inTransaction(batch) else units.onLeader(batch)
            }
        }
        tasks.pipeline = units.inReactiveTransaction(batch).repeat().then()
        leadership.elect(style)
        await().until { calls.isNotEmpty() }

        val resigned = leaderships.get(style).resign()
        await().until { status(style).state() == TaskStatus.State.STOPPING }
        response.complete(Unit)

        assertThat(resigned.join()).isTrue
        assertThat(calls).containsExactly("sent", "deleted")
    }

    @ParameterizedTest
    @ValueSource(strings = ["leader-only", "transaction", "both"])
    fun `parallel coroutines finish their open units and begin no other`(kind: String) {
        val responses = List(2) { CompletableFuture<Unit>() }
        tasks.work = {
            coroutineScope {
                responses.forEach { response ->
                    val batch = Mono.fromRunnable<Unit> { calls.add("sent") }
                        .then(Mono.fromFuture(response, true))
                        .then(Mono.fromRunnable<Void> { calls.add("deleted") })
                    launch {
                        while (true) {
                            when (kind) {
                                "leader-only" -> units.onLeader(batch)
                                "transaction" -> units.inTransaction(batch)
                                else -> units.onLeader(units.inReactiveTransaction(batch))
                            }
                        }
                    }
                }
            }
        }
        leadership.elect("suspending")
        await().until { calls.size == 2 }

        val resigned = leaderships.get("suspending").resign()
        await().until { status("suspending").state() == TaskStatus.State.STOPPING }
        responses[0].complete(Unit)
        await().during(Duration.ofMillis(150)).until { calls.size == 3 }
        responses[1].complete(Unit)

        assertThat(resigned.join()).isTrue
        assertThat(calls).containsExactly("sent", "sent", "deleted", "deleted")
    }

    @Test
    fun `a pipeline that never leaves its thread is cancelled`() {
        tasks.pipeline = Mono.fromCallable { calls.addIfAbsent("runs") }.repeat().doOnCancel { calls.add("cancelled") }.then()
        leadership.elect("mono")
        await().until { calls.isNotEmpty() }

        leadership.revoke("mono")

        await().until { "cancelled" in calls }
    }

    @Test
    fun `a blocking source has a thread of its own, and a handover waits for it`() {
        tasks.pipeline = Mono.fromRunnable {
            calls.add(Thread.currentThread().name)
            gate.pass()
        }
        val token = leadership.elect("mono").fencingToken()
        gate.awaitEntry()

        val resigned = leaderships.get("mono").resign()

        await().during(Duration.ofMillis(150)).until { leaderships.get("mono").holdsLease(token) }
        gate.open()
        assertThat(resigned.join()).isTrue
        assertThat(calls.single()).contains("tasks").doesNotContain("boundedElastic")
    }

    @Test
    @Tag("long")
    fun `a coroutine that ignores its cancellation is stuck until it follows the advice`() {
        tasks.work = { gate.pass() }
        leadership.elect("suspending")
        gate.awaitEntry()
        leadership.revoke("suspending")

        await().until { status("suspending").stuck() }
        assertThat(status("suspending").problem()?.message()).contains("runInterruptible")

        tasks.work = { runInterruptible { calls.add("runs").also { CountDownLatch(1).await() } } }
        leadership.elect("suspending")
        assertThat(calls).isEmpty()
        gate.open()
        await().until { calls.isNotEmpty() }
        leadership.revoke("suspending")
        await().until { status("suspending").state() == TaskStatus.State.STANDBY }
    }

    private val failuresBefore = registry.status().associate { it.name() to it.totalFailures() }

    private fun status(style: String) = registry.status().single { it.name() == style }

    private suspend fun awaitCancellation(cleanup: () -> Unit) {
        try {
            awaitCancellation()
        } finally {
            cleanup()
        }
    }

    @Component
    class Tasks {

        @Volatile
        var work: suspend () -> Unit = {}

        @Volatile
        var pipeline: Mono<Void> = Mono.empty()

        @WhileLeader(name = "suspending")
        suspend fun suspending(tenure: Tenure) = work()

        @WhileLeader(name = "flow")
        fun flowing(): Flow<Unit> = flow { emit(work()) }

        @WhileLeader(name = "flux")
        fun flux(): Flux<Void> = pipeline.flux()

        @WhileLeader(name = "mono")
        fun mono(): Mono<Void> = pipeline

        /** Gives the bean a proxy, which starts its functions in coroutines of their own. */
        @LeaderOnly
        fun proxied() {}
    }

    @Component
    class Units {

        @LeaderOnly(name = "suspending")
        suspend fun onLeader(batch: Mono<Void>) = batch.awaitSingleOrNull()

        @Transactional
        suspend fun inTransaction(batch: Mono<Void>) = batch.awaitSingleOrNull()

        @Transactional
        fun inReactiveTransaction(batch: Mono<Void>): Mono<Void> = batch
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableTransactionManagement
    @Import(Tasks::class, Units::class, FakeReactiveTransactions::class)
    class Application
}
