package com.example.support

import java.util.concurrent.CompletableFuture

/** Like a JDBC or HTTP call, it blocks and ignores both interrupts and cancellation. */
class Gate {

    private val entered = CompletableFuture<Unit>()
    private val opened = CompletableFuture<Unit>()

    fun pass() {
        entered.complete(Unit)
        opened.join()
    }

    fun awaitEntry() {
        entered.join()
    }

    fun open() {
        opened.complete(Unit)
    }
}
