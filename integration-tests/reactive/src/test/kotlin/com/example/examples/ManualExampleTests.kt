package com.example.examples

import com.example.manual.OutboxRelay
import com.example.manual.Parcels
import com.example.manual.Shipping
import com.example.support.Database
import io.omnipaxos.leadership.Leaderships
import io.omnipaxos.lock.FencedLocks
import io.omnipaxos.spring.test.AutoConfigureTestLeadership
import io.omnipaxos.spring.test.TestLeadership
import java.time.Duration
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.jdbc.core.JdbcTemplate

/** Runs the Kotlin examples of the manual. */
@SpringBootTest(properties = ["spring.main.web-application-type=none", "omnipaxos.fencing.initialize-schema=always"])
@AutoConfigureTestLeadership
@Timeout(60)
class ManualExampleTests @Autowired constructor(private val leadership: TestLeadership, private val locks: FencedLocks) {

    @Test
    fun `the relay moves rows until the handover`(@Autowired jdbc: JdbcTemplate) {
        jdbc.execute("create table outbox as select x as id from system_range(1, 250)")
        jdbc.execute("create table delivered (id bigint)")

        leadership.elect()

        await().until { jdbc.queryForObject("select count(*) from delivered", Int::class.java) == 250 }
        assertThat(leadership.resign().join()).isTrue
    }

    @Test
    fun `a parcel waits for its lock`(@Autowired parcels: Parcels): Unit = runBlocking {
        leadership.lockElsewhere("parcel-7")
        val dispatched = async { parcels.dispatch(7) }
        assertThat(withTimeoutOrNull(300) { dispatched.join() }).isNull()

        leadership.unlockElsewhere("parcel-7")

        dispatched.await()
    }

    @Test
    fun `shipping has the token on any dispatcher`(@Autowired shipping: Shipping, @Autowired leaderships: Leaderships): Unit = runBlocking {
        var key: String? = null

        shipping.ship("7") { withContext(Dispatchers.IO) { key = leaderships.currentFence().orElseThrow().name() } }

        assertThat(key).isEqualTo("order-7")
        await().until { locks.tryLock("order-7").map { it.close() }.isPresent }
    }

    @Test
    fun `shipping releases a lock that is granted as it is cancelled`(@Autowired shipping: Shipping): Unit = runBlocking {
        val holder = locks.tryLock("order-8").orElseThrow()
        val caller = launch(start = UNDISPATCHED) { shipping.ship("8") {} }
        holder.close()
        // This thread is the caller's dispatcher, so it has not resumed yet.
        await().during(Duration.ofMillis(150)).until { locks.tryLock("order-8").map { it.close() }.isEmpty }

        caller.cancelAndJoin()

        await().until { locks.tryLock("order-8").map { it.close() }.isPresent }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Database::class, OutboxRelay::class, Parcels::class, Shipping::class)
    class Application
}
