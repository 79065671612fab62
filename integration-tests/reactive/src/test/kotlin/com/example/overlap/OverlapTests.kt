package com.example.overlap

import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.TestLeadership
import java.time.Duration
import java.util.concurrent.CompletableFuture
import java.util.concurrent.CopyOnWriteArrayList
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.reactor.awaitSingleOrNull
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.scheduling.annotation.Async
import org.springframework.scheduling.annotation.EnableAsync
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler
import org.springframework.stereotype.Component
import reactor.core.publisher.Mono

/** Which jobs start a run while the previous one continues. Their first runs last until the test ends. */
@SpringBootTest(properties = ["omnipaxos.scheduling.record-runs=true", "spring.main.web-application-type=none"])
@AutoConfigureTestLeadership
@Timeout(60)
class OverlapTests @Autowired constructor(private val leadership: TestLeadership, private val jobs: Jobs) {

    @Test
    fun `only a job that allows it overlaps`() {
        val single = listOf("suspending", "rate", "mono", "flow", "prevented", "prevented rate", "async")
        leadership.elect()

        try {
            await().atMost(Duration.ofSeconds(30)).until { jobs.count("overlapping") >= 3 && single.all { jobs.count(it) > 0 } }
            assertThat(single.filter { jobs.count(it) > 1 }).isEmpty()
        } finally {
            jobs.end.complete(Unit)
        }

        await().atMost(Duration.ofSeconds(30)).until { single.all { jobs.count(it) > 1 } }
    }

    @Component
    class Jobs {

        val end = CompletableFuture<Unit>()
        private val starts = CopyOnWriteArrayList<String>()

        fun count(job: String) = starts.count { it == job }

        @LeaderOnly
        @Scheduled(cron = EACH_SECOND)
        suspend fun suspending() {
            run("suspending").awaitSingleOrNull()
        }

        @LeaderOnly
        @Scheduled(fixedRate = 200)
        suspend fun rate() {
            run("rate").awaitSingleOrNull()
        }

        @LeaderOnly
        @Scheduled(cron = EACH_SECOND)
        fun mono(): Mono<Unit> = run("mono")

        @LeaderOnly
        @Scheduled(cron = EACH_SECOND)
        fun flowing(): Flow<Unit> = flow { run("flow").awaitSingleOrNull() }

        @LeaderOnly(preventOverlap = false)
        @Scheduled(fixedRate = 1000, scheduler = "threadPerRun")
        fun overlapping() {
            run("overlapping").block()
        }

        @LeaderOnly
        @Scheduled(cron = EACH_SECOND, scheduler = "threadPerRun")
        fun prevented() {
            run("prevented").block()
        }

        @LeaderOnly
        @Scheduled(fixedRate = 200, scheduler = "threadPerRun")
        fun preventedRate() {
            run("prevented rate").block()
        }

        @LeaderOnly
        @Scheduled(cron = EACH_SECOND)
        @Async("threadPerRun")
        fun submitted() {
            run("async").block()
        }

        private fun run(job: String): Mono<Unit> {
            starts.add(job)
            return Mono.fromFuture(end, true)
        }
    }

    private companion object {
        const val EACH_SECOND = "* * * * * *"
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @EnableAsync
    @Import(Jobs::class)
    class Application {

        @Bean
        fun taskScheduler() = ThreadPoolTaskScheduler()

        /** Spring Boot uses this class for virtual threads. */
        @Bean
        fun threadPerRun() = SimpleAsyncTaskScheduler()
    }
}
