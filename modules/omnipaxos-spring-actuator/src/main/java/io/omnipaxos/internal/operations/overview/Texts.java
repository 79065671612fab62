package io.omnipaxos.internal.operations.overview;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Times in ISO 8601, and messages of a limited length. */
final class Texts {

    private static final int MAX_MESSAGE_LENGTH = 600;

    private Texts() {}

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    static @Nullable String time(@Nullable Instant time) {
        return time == null ? null : time.toString();
    }

    /** Another node's clock can be ahead, so an age is never negative. */
    static @Nullable String age(@Nullable Instant since, Instant now) {
        return since == null
                ? null
                : Duration.ofMillis(Math.max(0, now.toEpochMilli() - since.toEpochMilli()))
                        .toString();
    }

    static String shortened(String message) {
        return message.codePointCount(0, message.length()) <= MAX_MESSAGE_LENGTH
                ? message
                : message.substring(0, message.offsetByCodePoints(0, MAX_MESSAGE_LENGTH)) + "…";
    }
}
