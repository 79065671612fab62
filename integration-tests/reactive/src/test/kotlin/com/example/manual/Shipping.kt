package com.example.manual

import io.omnipaxos.lock.FencedLocks
import io.omnipaxos.spring.propagation.WorkContextElement
import java.time.Duration
import kotlinx.coroutines.future.await
import kotlinx.coroutines.withContext
import org.springframework.stereotype.Service

@Service
class Shipping(private val locks: FencedLocks) {

    suspend fun ship(order: String, work: suspend () -> Unit) {
        val request = locks.acquire("order-$order", Duration.ofSeconds(5))
        try {
            val lock = request.await().get()
            withContext(lock.bind().use { WorkContextElement() }) { work() }
        } finally {
            // Through the request, because a cancelled await() drops a lock that was just granted.
            request.thenAccept { lock -> lock.ifPresent { it.release() } }
        }
    }
}
