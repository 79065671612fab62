package io.omnipaxos.faults.shop;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** One kind of work under one guard. */
public record ShopJob(Work work, Guard guard) {

    /** The time that each item takes. */
    static final Duration ITEM = Duration.ofMillis(250);

    public static final List<ShopJob> ALL = Stream.of(Work.values())
            .flatMap(work -> Stream.of(Guard.values()).map(guard -> new ShopJob(work, guard)))
            .toList();

    public enum Work {
        MAIL,
        INVOICES,
        REPORT,
        CLOSING;

        /** Returns whether it looks for open items every second. The others get one run for their items, like a nightly job. */
        public boolean polls() {
            return this == MAIL || this == INVOICES;
        }

        /** Returns whether a run is one transaction. The others commit each item. */
        boolean isTransactional() {
            return this == INVOICES || this == CLOSING;
        }
    }

    public enum Guard {
        UNNAMED,
        NAMED,
        SHEDLOCK
    }

    boolean isFenced() {
        return work.isTransactional() && guard != Guard.SHEDLOCK;
    }

    @Override
    public String toString() {
        return (guard + " " + work).toLowerCase(Locale.ROOT);
    }
}
