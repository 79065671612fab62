package com.example.coroutines

import io.omnipaxos.cluster.ClusterConfiguration
import io.omnipaxos.cluster.Quorums
import io.omnipaxos.internal.spring.guard.leaderonly.LeaderOnlyCalls
import io.omnipaxos.leadership.Leadership
import io.omnipaxos.leadership.NotLeaderException
import io.omnipaxos.leadership.Tenure
import io.omnipaxos.node.AppendException
import io.omnipaxos.node.NodeSettings
import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.OnLeaderElected
import io.omnipaxos.spring.propagation.WorkContextElement
import io.omnipaxos.spring.state.ReplicatedMaps
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.CallbackError
import io.omnipaxos.spring.test.TestLeadership
import java.time.Duration
import java.util.concurrent.CopyOnWriteArrayList
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.flowOn
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.context.ApplicationContext
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.scheduling.config.ScheduledTaskHolder
import org.springframework.stereotype.Component
import org.springframework.test.web.reactive.server.WebTestClient
import org.springframework.web.bind.annotation.GetMapping
import org.springframework.web.bind.annotation.RestController
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

@SpringBootTest
@AutoConfigureTestLeadership
@Timeout(60)
class CoroutineTests @Autowired constructor(
    private val leadership: TestLeadership,
    private val jobs: Jobs,
    private val maps: ReplicatedMaps,
    private val context: ApplicationContext,
) {
    private val resume = CompletableDeferred<Unit>()

    @Test
    fun `the function has the token on any dispatcher and its caller does not`(): Unit = runBlocking(Dispatchers.Unconfined) {
        assertThat(runCatching { jobs.guarded {} }.exceptionOrNull()).isInstanceOf(NotLeaderException::class.java)
        val token = leadership.elect().fencingToken()

        assertThat(jobs.guarded { withContext(Dispatchers.IO) { leadership.fencingToken() } }).isEqualTo(token)
        assertThat(leadership.findFencingToken()).isEmpty
        assertThat(withContext(Dispatchers.IO) { leadership.findFencingToken() }).isEmpty
    }

    /** Version 1.11.0 of the coroutines restores the thread after `flowOn` only when it has resumed. */
    @Test
    fun `the function keeps its token after a flow with another context has suspended`(): Unit = runBlocking {
        val token = leadership.elect().fencingToken()

        val seen = jobs.guarded {
            flow { emit(yield()) }.flowOn(CoroutineName("inner")).collect {}
            leadership.findFencingToken()
        }

        assertThat(seen).hasValue(token)
        assertThat(leadership.findFencingToken()).isEmpty
    }

    @Test
    fun `a late write is rejected and a nested call obtains no newer token`(): Unit = runBlocking {
        leadership.elect()
        val failures = async(start = UNDISPATCHED) {
            jobs.guarded {
                resume.await()
                withContext(Dispatchers.IO) {
                    listOf(runCatching { maps.get("progress").put("key", "old") }, runCatching { jobs.guarded {} })
                }
            }
        }
        leadership.elect()

        resume.complete(Unit)

        assertThat(failures.await().map { it.exceptionOrNull() })
            .hasExactlyElementsOfTypes(AppendException::class.java, NotLeaderException::class.java)
    }

    @Test
    fun `a blocking method passes its token with the context element`() {
        leadership.elect()

        leadership.run { token ->
            val seen = runBlocking(WorkContextElement()) { withContext(Dispatchers.IO) { leadership.fencingToken() } }
            assertThat(seen).isEqualTo(token)
        }
    }

    @Test
    fun `a handover waits for a suspended function but not for a cancelled one`(): Unit = runBlocking {
        val token = leadership.elect().fencingToken()
        launch(start = UNDISPATCHED) { jobs.guarded { awaitCancellation() } }.cancelAndJoin()
        val nested = async(Dispatchers.IO, UNDISPATCHED) {
            jobs.guarded {
                resume.await()
                jobs.guarded { leadership.fencingToken() }
            }
        }
        val handover = leadership.resign()
        await().until { !leadership.isLeader }

        resume.complete(Unit)

        assertThat(nested.await()).isEqualTo(token)
        assertThat(handover.join()).isTrue
        leadership.revoke()
    }

    @Test
    fun `the drain timeout cancels the coroutine`(): Unit = runBlocking {
        leadership.elect()
        val started = CompletableDeferred<Unit>()
        val result = async(Dispatchers.IO) {
            runCatching {
                jobs.guarded {
                    try {
                        started.complete(Unit)
                        awaitCancellation()
                    } finally {
                        resume.complete(Unit)
                    }
                }
            }
        }
        started.await()

        leadership.resign().join()

        resume.await()
        assertThat(result.await().exceptionOrNull()).isInstanceOf(NotLeaderException::class.java)
        assertThatThrownBy { leadership.revoke() }.isInstanceOf(CallbackError::class.java)
    }

    @Test
    fun `a scheduled function is skipped on a follower and runs on the leader`() {
        val trigger = context.getBean(ScheduledTaskHolder::class.java).scheduledTasks.single().task.runnable

        trigger.run()
        val token = leadership.elect().fencingToken()
        trigger.run()

        assertThat(context.getBean(LeaderOnlyCalls::class.java).count(LeaderOnlyCalls.Outcome.SKIPPED)).isOne
        assertThat(jobs.runs).containsExactly(token)
    }

    @Test
    fun `a suspending callback is awaited`() {
        val tenure = leadership.elect()

        assertThat(jobs.elections).endsWith(tenure)
    }

    @Test
    fun `WebFlux handlers respond with 503 on a follower`() {
        val client = WebTestClient.bindToApplicationContext(context).configureClient()
            .responseTimeout(Duration.ofSeconds(30)).build()
        for (path in listOf("/suspending", "/mono")) {
            leadership.electOther(2)
            client.get().uri(path).exchange().expectStatus().isEqualTo(503).expectHeader().exists("Retry-After")

            val token = leadership.elect().fencingToken()
            val body = client.get().uri(path).exchange().expectBody(String::class.java).returnResult().responseBody
            assertThat(body).isEqualTo("$token")
        }
    }

    @Component
    class Jobs(private val leadership: Leadership) {
        val runs = CopyOnWriteArrayList<Long>()
        val elections = CopyOnWriteArrayList<Tenure>()

        @LeaderOnly
        suspend fun <T> guarded(work: suspend () -> T): T = work()

        @LeaderOnly
        @Scheduled(initialDelayString = "1h", fixedDelayString = "1h")
        suspend fun job() {
            runs += withContext(Dispatchers.IO) { leadership.fencingToken() }
        }

        @OnLeaderElected
        suspend fun elected(tenure: Tenure) {
            withContext(Dispatchers.IO) { elections += tenure }
        }
    }

    @RestController
    @LeaderOnly
    class Handlers(private val leadership: Leadership) {
        @GetMapping("/suspending")
        suspend fun suspending(): String = withContext(Dispatchers.IO) { "${leadership.fencingToken()}" }

        @GetMapping("/mono")
        fun mono(): Mono<String> =
            Mono.fromCallable { "${leadership.fencingToken()}" }.subscribeOn(Schedulers.boundedElastic())
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import(Jobs::class, Handlers::class)
    class Application {
        @Bean
        fun shortDrain(): NodeSettings =
            NodeSettings.defaults("test", 1, ClusterConfiguration(1, listOf(1L), Quorums.majority(1)))
                .toBuilder().drainTimeout(Duration.ofSeconds(2)).build()
    }
}
