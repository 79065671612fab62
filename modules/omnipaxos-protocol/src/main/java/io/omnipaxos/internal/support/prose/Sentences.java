package io.omnipaxos.internal.support.prose;

import org.jspecify.annotations.Nullable;

/** Fits the message of a driver, another library or the application into a sentence. */
public final class Sentences {

    private Sentences() {}

    /** Returns the text without its final period, for a sentence that adds its own. */
    public static String clause(@Nullable Object text) {
        String clause = String.valueOf(text).stripTrailing();
        return clause.endsWith(".") ? clause.substring(0, clause.length() - 1) : clause;
    }
}
