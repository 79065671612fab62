package com.example.r2dbc

import com.example.support.R2dbcTransactions
import io.omnipaxos.internal.coordination.Coordinator
import io.omnipaxos.fixtures.PostgresServer
import io.omnipaxos.leadership.Leadership
import io.omnipaxos.leadership.Leaderships
import io.omnipaxos.lock.FencedLocks
import io.omnipaxos.spring.LockLostException
import io.omnipaxos.spring.Exclusive
import io.omnipaxos.spring.LeaderOnly
import java.time.Duration
import java.util.concurrent.CompletableFuture
import javax.sql.DataSource
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.BeforeEach
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.condition.EnabledIf
import org.junit.jupiter.api.extension.ExtendWith
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.jdbc.datasource.DriverManagerDataSource
import org.springframework.jdbc.support.JdbcTransactionManager
import org.springframework.r2dbc.core.DatabaseClient
import org.springframework.stereotype.Component
import org.springframework.test.annotation.DirtiesContext
import org.springframework.transaction.ReactiveTransactionManager
import org.springframework.transaction.annotation.EnableTransactionManagement
import org.springframework.transaction.annotation.Transactional
import org.springframework.transaction.reactive.TransactionalOperator
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono

/** A node in database mode, whose application writes with R2DBC. */
@Tag("long")
@EnabledIf(R2dbcTransactions.IS_INSTALLED)
@ExtendWith(OutputCaptureExtension::class)
@SpringBootTest(
    properties = [
        "spring.main.web-application-type=none",
        "omnipaxos.mode=database",
        "omnipaxos.database.initialize-schema=always",
        "omnipaxos.fencing.initialize-schema=always",
    ],
)
@DirtiesContext
@Timeout(90)
class R2dbcTests @Autowired constructor(
    private val server: PostgresServer,
    private val client: DatabaseClient,
    private val leadership: Leadership,
    private val leaderships: Leaderships,
    private val locks: FencedLocks,
    private val orders: Orders,
) {

    private val increment = client.sql("select amount from stock").mapValue(Int::class.javaObjectType).one()
        .flatMap { client.sql("update stock set amount = :next").bind("next", it + 1).then() }

    @BeforeEach
    fun reset() {
        server.execute("drop table if exists stock", "create table stock as select 0 as amount")
        await().until { leadership.isLeader }
    }

    @Test
    fun `the lock lasts until the commit`() {
        Flux.range(0, 20).flatMap({ orders.ship(increment) }, 4).blockLast()

        assertThat(amount()).isEqualTo(20)
    }

    @Test
    fun `a cancelled call is rolled back, and gets no advice`(output: CapturedOutput) {
        val written = CompletableFuture<Unit>()
        val call = orders.ship(increment.then(Mono.never<Void>().doOnSubscribe { written.complete(Unit) })).subscribe()
        written.get()

        call.dispose()

        orders.ship(increment).block()
        assertThat(amount()).isOne
        assertThat(output).doesNotContain("released while a reactive transaction")
    }

    @Test
    fun `a cancellation leaves the lock taken while an operator in the method commits`(@Autowired manager: ReactiveTransactionManager) {
        server.execute(
            "create function await_test() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock(1); return null; end'",
            "create constraint trigger slow_commit after update on stock initially deferred for each row execute function await_test()",
        )
        val transaction = TransactionalOperator.create(manager).transactional(increment)

        server.connect().use {
            it.createStatement().execute("select pg_advisory_lock(1)")
            val call = orders.withoutTransaction(transaction).subscribe()
            await().until { server.query("select pid from pg_stat_activity where wait_event = 'advisory'").isNotEmpty() }

            call.dispose()

            assertThat(locks.tryLock("order", Duration.ofSeconds(1)).map { lock -> lock.close() }).isEmpty
        }

        orders.withoutTransaction(transaction).block()
        assertThat(amount()).isEqualTo(2)
    }

    @Test
    fun `a call that has lost its lock is rolled back`(@Autowired coordinator: Coordinator) {
        val loss = Mono.fromFuture { coordinator.releaseLock("order", token(), Duration.ofSeconds(30)) }

        assertThatThrownBy { orders.ship(increment.then(loss)).block() }.isInstanceOf(LockLostException::class.java)

        assertThat(amount()).isZero
    }

    @Test
    fun `the first read of a token needs no write to the log`() {
        val tickets = "select place from omnipaxos_ticket where session_id <> 0"
        await("tickets").until { locks.tryLock("probe").orElseThrow().use { server.query(tickets).isNotEmpty() } }
        val entered = CompletableFuture<Unit>()
        val logBlocked = CompletableFuture<Unit>()
        val token = CompletableFuture<Long>()
        val read = Mono.fromFuture(logBlocked).doOnSubscribe { entered.complete(Unit) }
            .then(client.sql("select 1").then())
            .then(Mono.fromCallable { token.complete(token()) })
        val call = orders.invoice(read).toFuture()
        entered.get()

        server.connect().use {
            it.autoCommit = false
            it.createStatement().execute("lock table omnipaxos_log")
            logBlocked.complete(Unit)

            assertThat(token).succeedsWithin(Duration.ofSeconds(20))
        }

        assertThat(call.get()).isTrue
    }

    @Test
    fun `a writing transaction in a fenced method is refused`() {
        orders.ship(increment).block()
        orders.fenced { orders.read(client.sql("select 1").then()).block() }

        assertThatThrownBy { orders.fenced { orders.ship(increment).block() } }
            .hasStackTraceContaining("fenced() cannot fence a reactive transaction")
        assertThat(amount()).isOne()
    }

    private fun token() = leaderships.currentFence().orElseThrow().token()

    private fun amount() = server.query("select amount from stock").single().toInt()

    @Component
    class Orders {

        @Exclusive(key = "'order'", waitFor = "60s")
        @Transactional
        fun <T : Any> ship(work: Mono<T>) = work

        @Exclusive(key = "'order'", waitFor = "60s")
        fun <T : Any> withoutTransaction(work: Mono<T>) = work

        @Exclusive(key = "'invoice'")
        fun <T : Any> invoice(work: Mono<T>) = work

        @Transactional(readOnly = true)
        fun <T : Any> read(work: Mono<T>) = work

        @LeaderOnly(fenced = true)
        fun fenced(work: Runnable) = work.run()
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableTransactionManagement
    @Import(Orders::class, R2dbcTransactions::class)
    class Application {

        @Bean
        fun dataSource(server: PostgresServer): DataSource = DriverManagerDataSource(server.url(server.administrator()))

        @Bean
        fun jdbcManager(dataSource: DataSource) = JdbcTransactionManager(dataSource)
    }
}
