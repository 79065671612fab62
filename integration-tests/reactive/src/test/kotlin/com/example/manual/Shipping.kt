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
        locks.acquire("order-$order", Duration.ofSeconds(5)).await().get().use { lock ->
            withContext(lock.bind().use { WorkContextElement() }) { work() }
        }
    }
}
