package com.example.coroutines

import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.LeaderRevokedEvent
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.TestLeadership
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.context.event.EventListener
import org.springframework.stereotype.Component

class StartupTests {
    private val runner = ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration::class.java))
        .withPropertyValues("omnipaxos.enabled=false")

    @Test
    fun `refuses each form of self-invocation and no other call`() {
        var faults = ""
        runner.withUserConfiguration(Payments::class.java).run { faults = it.startupFailure?.message.orEmpty() }

        val callers = Regex("""is called by (\w+)\(\) of its own object""").findAll(faults)
        assertThat(callers.map { it.groupValues[1] }.toList()).containsExactlyInAnyOrder(
            "direct", "withDefault", "inRunBlocking", "inNestedCoroutine", "inLambda", "onDispatcher", "afterSuspension",
        )
    }

    @Test
    fun `a leader-only class does not cover its suspending listener of the revocation`() {
        val revoked = CompletableFuture<LeaderRevokedEvent>()
        val application = ApplicationContextRunner()
            .withPropertyValues("omnipaxos.enabled=false")
            .withUserConfiguration(WithTestLeadership::class.java)
        application.withBean(Prices::class.java, revoked).run {
            val leadership = it.getBean(TestLeadership::class.java)
            leadership.elect()

            leadership.revoke()

            assertThat(revoked).isCompleted()
        }
    }

    @Component
    @LeaderOnly
    class Prices(private val revoked: CompletableFuture<LeaderRevokedEvent>) {
        @EventListener
        suspend fun clear(event: LeaderRevokedEvent) {
            revoked.complete(event)
        }
    }

    @AutoConfigureTestLeadership
    class WithTestLeadership

    @Component
    class Payments {
        var proxy: Payments? = null

        @LeaderOnly
        fun pay(limit: Int = 1) = println(limit)

        @LeaderOnly
        suspend fun payLater() = yield()

        @LeaderOnly
        fun alreadyGuarded() = runBlocking { pay() }

        fun direct() = pay(2)

        fun withDefault() = pay()

        fun inRunBlocking() = runBlocking { pay(2) }

        fun inNestedCoroutine() = runBlocking { launch { pay() }.join() }

        fun inLambda() = Runnable { pay() }.run()

        suspend fun onDispatcher() = withContext(Dispatchers.IO) { pay(2) }

        suspend fun afterSuspension() {
            yield()
            payLater()
            yield()
        }

        fun throughTheProxy() = runBlocking { proxy?.pay() }

        fun ofAnotherObject(other: Payments) = runBlocking { other.pay() }
    }
}
