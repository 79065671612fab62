package io.omnipaxos.faults.application;

import java.util.List;
import java.util.Locale;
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
        ALL;

        public static final String PROPERTY = "node.work";

        public List<Job> jobs() {
            Stream<Job> guides = Stream.of(SHOP_BILL, SHOP_SHIP, BILLING_BILL);
            Stream<Job> compared = Stream.of(Variant.FENCED, Variant.UNFENCED, Variant.SHEDLOCK)
                    .flatMap(variant -> Stream.of(Work.values())
                            .filter(work -> work != Work.BILL)
                            .map(work -> of(variant, work)));
            return switch (this) {
                case NONE -> List.of();
                case GUIDES -> guides.toList();
                case ALL -> Stream.concat(compared, guides).toList();
            };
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
