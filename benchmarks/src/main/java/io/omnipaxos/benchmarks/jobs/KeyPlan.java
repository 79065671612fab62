package io.omnipaxos.benchmarks.jobs;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.UUID;

/**
 * The cron expressions of the keys 0 to {@code keys - 1}, in UTC.
 *
 * @param second since the epoch, whose time of day is that of all keys; or 0 to spread the keys over the seconds of each minute
 */
record KeyPlan(int keys, long second) {

    /** Makes the supplier fail. An empty list would remove the histories that are being written. */
    static final KeyPlan UNAVAILABLE = new KeyPlan(-1, 0);

    static KeyPlan spread(int keys) {
        return new KeyPlan(keys, 0);
    }

    /** Nothing is due during the benchmark. */
    static KeyPlan idle(int keys) {
        return new KeyPlan(keys, Instant.now().getEpochSecond() - 3600);
    }

    /** Keys are as long as a UUID. */
    static String name(int key) {
        return new UUID(key * 0x9e3779b97f4a7c15L, key).toString();
    }

    static int number(String name) {
        return (int) UUID.fromString(name).getLeastSignificantBits();
    }

    /** Returns the schedule as a key's record names it. */
    String schedule(int key) {
        return "cron " + cron(key) + " (UTC)";
    }

    String cron(int key) {
        if (second == 0) {
            return key % 60 + " * * * * *";
        }
        OffsetDateTime time = Instant.ofEpochSecond(second).atOffset(ZoneOffset.UTC);
        return time.getSecond() + " " + time.getMinute() + " " + time.getHour() + " * * *";
    }

    boolean isDue(int key, long at) {
        return second == 0 ? key % 60 == at % 60 : at == second;
    }
}
