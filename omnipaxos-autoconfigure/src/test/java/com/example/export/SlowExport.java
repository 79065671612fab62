package com.example.export;

import java.util.concurrent.CompletableFuture;

/** An ordinary task that keeps its thread. It is outside the library's packages, whose stack frames a diagnosis leaves out. */
public record SlowExport(CompletableFuture<Void> end) implements Runnable {

    @Override
    public void run() {
        end.join();
    }
}
