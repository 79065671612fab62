package com.example.forms;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** The body of the compiled methods, and what the running application has done. */
public final class Probe {

    static final List<String> NOTES = new CopyOnWriteArrayList<>();

    static volatile Callable<?> body;

    private Probe() {}

    public static void run() throws Exception {
        body.call();
    }

    public static boolean note(Object fact) {
        return NOTES.add(String.valueOf(fact));
    }
}
