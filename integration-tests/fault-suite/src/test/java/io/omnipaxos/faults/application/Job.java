package io.omnipaxos.faults.application;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One kind of work in one variant.
 *
 * @param name the subject of its events and rows, and the default name of its run record
 */
public record Job(String name, Variant variant, Work work) {

    public static final Job SHOP_BILL = new Job("shop.bill", Variant.GUIDE, Work.BILL);

    static final Job SHOP_SHIP = new Job("shop.ship", Variant.GUIDE, Work.SHIP);
    static final Job BILLING_BILL = new Job("billing.bill", Variant.GUIDE, Work.BILL);

    /** The jobs that a run can have. */
    public enum Selection {
        NONE,
        GUIDES,
        ALL,
        /** The few jobs of the comparison with ShedLock. */
        COMPARISON,
        /** Another application, which has only ShedLock's annotations and none of these jobs. */
        ADOPTION,
        /** Another application, which has only outbox relays. */
        RELAY,

        /** A night's billing with retries, beside ShedLock and db-scheduler. */
        RETRIES,
        /** Another application, a web shop with the default settings of embedded mode. */
        DEFAULTS;

        public static final String PROPERTY = "node.work";

        public List<Job> jobs() {
            Stream<Job> guides = Stream.of(SHOP_BILL, SHOP_SHIP, BILLING_BILL);
            return switch (this) {
                case NONE, ADOPTION, RELAY, RETRIES, DEFAULTS -> List.of();
                case GUIDES -> guides.toList();
                case ALL ->
                    Stream.concat(
                                    each(
                                            EnumSet.of(Variant.FENCED, Variant.UNFENCED, Variant.SHEDLOCK),
                                            EnumSet.complementOf(EnumSet.of(Work.COMPUTES, Work.BILL))),
                                    guides)
                            .toList();
                case COMPARISON ->
                    each(
                                    EnumSet.complementOf(EnumSet.of(Variant.UNFENCED, Variant.GUIDE)),
                                    EnumSet.of(Work.DECLARES, Work.LOOP, Work.OUTBOX, Work.COMPUTES))
                            .toList();
            };
        }

        private static Stream<Job> each(Set<Variant> variants, Set<Work> works) {
            return variants.stream().flatMap(variant -> works.stream().map(work -> of(variant, work)));
        }
    }

    public static Job of(Variant variant, Work work) {
        return new Job(variant.name().toLowerCase(Locale.ROOT) + "Jobs." + work.method(), variant, work);
    }

    /** Returns whether the library keeps a run record of it. */
    public boolean hasRecord() {
        return variant != Variant.SHEDLOCK && work != Work.SHIP;
    }
}
