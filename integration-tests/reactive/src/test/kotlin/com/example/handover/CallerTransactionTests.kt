package com.example.handover

import com.example.support.FakeReactiveTransactions
import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.TestLeadership
import java.time.Duration
import java.util.concurrent.CompletableFuture
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.stereotype.Component
import org.springframework.transaction.reactive.TransactionalOperator
import reactor.core.publisher.Mono

@Timeout(60)
class CallerTransactionTests {

    private val manager = FakeReactiveTransactions()

    private val runner = ApplicationContextRunner()
        .withPropertyValues("omnipaxos.enabled=false")
        .withUserConfiguration(WithTestLeadership::class.java, Orders::class.java)

    @Test
    fun `a handover waits for the reactive transaction of a caller`() {
        runner.run {
            val leadership = it.getBean(TestLeadership::class.java)
            leadership.elect()
            val called = CompletableFuture<Unit>()
            val rest = CompletableFuture<Unit>()
            val caller = it.getBean(Orders::class.java).ship().then(Mono.fromFuture(rest).doOnSubscribe { called.complete(Unit) })
            TransactionalOperator.create(manager).transactional(caller).subscribe()
            called.get()

            val callsAtHandover = leadership.resign().thenApply { manager.calls.toList() }
            await().during(Duration.ofMillis(200)).until { !leadership.isLeader && !callsAtHandover.isDone }
            rest.complete(Unit)

            assertThat(callsAtHandover.get()).contains("commit")
        }
    }

    @Component
    class Orders {

        @LeaderOnly
        fun ship(): Mono<Void> = Mono.empty()
    }

    @AutoConfigureTestLeadership
    class WithTestLeadership
}
