package com.example.replicas

import io.omnipaxos.lock.FencedLocks
import io.omnipaxos.spring.Exclusive
import java.io.File
import java.nio.file.Files
import java.nio.file.Path
import java.time.Duration
import java.util.Random
import java.util.concurrent.CompletableFuture
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.TimeUnit
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import org.awaitility.Awaitility.await
import org.springframework.boot.SpringApplication
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.context.annotation.Configuration
import org.springframework.context.annotation.Import
import org.springframework.stereotype.Component

/** A process that calls a suspending exclusive function, and cancels most calls. A file for each key reveals a second caller inside. */
object Replica {

    const val CALLS = 1000
    private const val CALLERS = 4
    private const val KEYS = 2

    @JvmStatic
    fun main(arguments: Array<String>) {
        val context = SpringApplication.run(Application::class.java, *arguments)
        val pid = context.environment.getRequiredProperty("omnipaxos.pid")
        val orders = context.getBean(Orders::class.java)
        val locks = context.getBean(FencedLocks::class.java)
        await().forever().ignoreExceptions().until { locks.tryLock("ready-$pid").isPresent }
        meet("ready", pid)

        val outcomes = ConcurrentHashMap<String, Int>()
        runBlocking {
            repeat(CALLERS) { caller ->
                val random = Random(context.environment.getRequiredProperty("seed").toLong() + caller)
                launch(if (caller % 2 == 0) Dispatchers.Default else Dispatchers.Unconfined) {
                    repeat(CALLS / CALLERS) { outcomes.merge(call(orders, random), 1, Int::plus) }
                }
            }
        }
        meet("done", pid)

        val free = (0 until KEYS).count { locks.tryLock("order-$it", Duration.ofSeconds(30)).map { lock -> lock.close() }.isPresent }
        outcomes["overlaps"] = orders.overlaps.get()
        outcomes["free keys"] = free
        Files.write(Path.of("result-$pid"), outcomes.map { "${it.key}=${it.value}" })
        meet("checked", pid)
        context.close()
    }

    private suspend fun call(orders: Orders, random: Random): String {
        val entered = CompletableDeferred<Unit>()
        val id = random.nextInt(KEYS)
        val work = random.nextLong(12)
        val patience = 1 + random.nextLong(if (random.nextInt(4) == 0) 3 else 80)
        val result = withTimeoutOrNull(patience) { orders.ship(id, work, entered) }
        return when {
            result != null -> "completed"
            entered.isCompleted -> "cancelled inside"
            else -> "cancelled while waiting"
        }
    }

    private fun meet(point: String, pid: String) {
        Files.createFile(Path.of("$point-$pid"))
        await().forever().until { (1..2).all { Files.exists(Path.of("$point-$it")) } }
    }

    @Component
    class Orders {

        val overlaps = AtomicInteger()

        @Exclusive(key = "'order-' + #id", waitFor = "30s")
        suspend fun ship(id: Int, millis: Long, entered: CompletableDeferred<Unit>): Int {
            val inside = File("inside-$id")
            if (!inside.createNewFile()) {
                overlaps.incrementAndGet()
            }
            try {
                entered.complete(Unit)
                // Like a call of a database, this ignores the cancellation.
                withContext(Dispatchers.IO) { CompletableFuture<Int>().completeOnTimeout(id, millis, TimeUnit.MILLISECONDS).join() }
                return id
            } finally {
                inside.delete()
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Orders::class)
    class Application
}
