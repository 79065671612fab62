package com.example.support

import java.util.concurrent.CopyOnWriteArrayList
import org.springframework.transaction.TransactionDefinition
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager
import org.springframework.transaction.reactive.GenericReactiveTransaction
import org.springframework.transaction.reactive.TransactionSynchronizationManager
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** Stands for R2DBC. Like its driver, it continues on another thread. */
class FakeReactiveTransactions : AbstractReactiveTransactionManager() {

    val calls = CopyOnWriteArrayList<String>()

    override fun doGetTransaction(synchronization: TransactionSynchronizationManager) = Any()

    override fun doBegin(synchronization: TransactionSynchronizationManager, transaction: Any, definition: TransactionDefinition) =
        note("begin")

    override fun doCommit(synchronization: TransactionSynchronizationManager, status: GenericReactiveTransaction) = note("commit")

    override fun doRollback(synchronization: TransactionSynchronizationManager, status: GenericReactiveTransaction) = note("rollback")

    private fun note(call: String): Mono<Void> = Mono.fromCallable { calls.add(call) }.subscribeOn(Schedulers.parallel()).then()
}
