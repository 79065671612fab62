package io.omnipaxos.faults.outbox;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** The figures of a run, for each kind of fault and each variant. */
public final class RelayReport {

    private record Outcome(Damage damage, long nanosToCommit) {}

    /** The milliseconds from an election until the fenced relay entered its method, began its first batch, and committed it. */
    public record Takeover(double entry, double batch, double commit) {}

    private final Map<String, List<Outcome>> outcomes = new TreeMap<>();
    private final Map<Outbox, Damage> totals = new EnumMap<>(Outbox.class);
    private final List<Takeover> takeovers = new ArrayList<>();

    /** @param total the damage since the start of the run */
    public void add(String fault, Outbox outbox, Damage total, long nanosToCommit) {
        outcomes.computeIfAbsent(fault + " | " + outbox, row -> new ArrayList<>())
                .add(new Outcome(total.since(totals.getOrDefault(outbox, Damage.NONE)), nanosToCommit));
        totals.put(outbox, total);
    }

    public void add(Takeover takeover) {
        takeovers.add(takeover);
    }

    @Override
    public String toString() {
        StringBuilder table = new StringBuilder(
                "| fault | relay | faults | lost | duplicated | seconds to commit: median (maximum) |\n|---|---|---|---|---|---|\n");
        outcomes.forEach((row, all) -> table.append("| %s | %d | %d | %d | %s |\n"
                .formatted(
                        row,
                        all.size(),
                        all.stream().mapToLong(each -> each.damage().lost()).sum(),
                        all.stream()
                                .mapToLong(each -> each.damage().duplicated())
                                .sum(),
                        spread(all, each -> each.nanosToCommit() / 1e9))));
        return table
                + "\nMilliseconds from the election after a kill: entry %s, first batch %s, its commit %s"
                        .formatted(
                                spread(takeovers, Takeover::entry),
                                spread(takeovers, Takeover::batch),
                                spread(takeovers, Takeover::commit));
    }

    /** Formats the median and the maximum of at least one sample. */
    public static <T> String spread(List<T> samples, ToDoubleFunction<T> figure) {
        double[] sorted = samples.stream().mapToDouble(figure).sorted().toArray();
        int last = sorted.length - 1;
        return String.format(Locale.ROOT, "%.1f (%.1f)", (sorted[last / 2] + sorted[(last + 1) / 2]) / 2, sorted[last]);
    }
}
