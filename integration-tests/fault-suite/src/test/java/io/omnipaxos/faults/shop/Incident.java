package io.omnipaxos.faults.shop;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.springframework.boot.convert.DurationStyle;

/**
 * A fault that strikes the shop in mid-run.
 *
 * @param length zero unless it is a pause, a stall, an outage or a cut-off
 */
public record Incident(Type type, Duration length) {

    private static final long SHORTEST = 100;
    private static final long LONGEST = 30_000;

    /** The defaults in milliseconds: the lease, four election timeouts, the session, silence and stalls, and the drain. */
    private static final List<Integer> TIMEOUTS = List.of(500, 2_000, 3_000, 5_000, 10_000);

    public enum Type {
        PAUSE(4),
        FOLLOWER_PAUSE(1),
        FOLLOWER_STALL(1),
        OUTAGE(2),
        CUT_OFF(2),
        KILL(1),
        BURST(1),
        EMPTY_DISK(1),
        FAILBACK(1);

        private final int weight;

        Type(int weight) {
            this.weight = weight;
        }

        /** Returns each type as often as it occurs in one round of random faults. */
        public static List<Type> round() {
            return Stream.of(values())
                    .flatMap(type -> Collections.nCopies(type.weight, type).stream())
                    .toList();
        }

        boolean hasLength() {
            return this != KILL && this != BURST && this != EMPTY_DISK && this != FAILBACK;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public Incident {
        if (type.hasLength() ? length.toMillis() < SHORTEST || length.toMillis() > LONGEST : !length.isZero()) {
            throw new IllegalArgumentException(
                    type + (type.hasLength() ? " needs a length from 100ms to 30s" : " has no length"));
        }
    }

    /** Reads a text such as {@code pause:600ms} or {@code kill}. */
    public static Incident parse(String text) {
        String[] parts = text.strip().split(":", 2);
        return new Incident(
                Type.valueOf(parts[0].replace('-', '_').toUpperCase(Locale.ROOT)),
                parts.length == 1 ? Duration.ZERO : DurationStyle.detectAndParse(parts[1]));
    }

    /** Draws two in three lengths within 30 % of a timeout, and the others from the whole range on a logarithmic scale. */
    public static Incident draw(Type type, Random random) {
        double millis = random.nextInt(3) > 0
                ? TIMEOUTS.get(random.nextInt(TIMEOUTS.size())) * random.nextDouble(0.7, 1.3)
                : SHORTEST * Math.pow((double) LONGEST / SHORTEST, random.nextDouble());
        return new Incident(type, type.hasLength() ? Duration.ofMillis((long) millis) : Duration.ZERO);
    }

    /** Returns the number of items of each job. */
    public long items() {
        return work().dividedBy(ShopJob.ITEM);
    }

    /** Returns how much work a run needs to outlast the fault and the cluster's reaction. */
    public Duration work() {
        return switch (type) {
            case PAUSE, KILL -> Duration.ofSeconds(7);
            case FOLLOWER_PAUSE, FOLLOWER_STALL, OUTAGE, CUT_OFF -> length.plusSeconds(7);
            case FAILBACK -> Duration.ofSeconds(12);
            case BURST, EMPTY_DISK -> Duration.ofSeconds(20);
        };
    }

    @Override
    public String toString() {
        return type + (type.hasLength() ? ":" + length.toMillis() + "ms" : "");
    }
}
