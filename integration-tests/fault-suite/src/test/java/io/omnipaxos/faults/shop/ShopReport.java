package io.omnipaxos.faults.shop;

import io.omnipaxos.faults.outbox.Damage;
import io.omnipaxos.faults.outbox.RelayReport;
import io.omnipaxos.faults.shop.ShopJob.Guard;
import io.omnipaxos.faults.shop.ShopJob.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The figures of a run as a Markdown table. */
public final class ShopReport {

    private final Map<String, List<Outcome>> outcomes = new LinkedHashMap<>();

    /** Adds an outcome to the rows of a fault. */
    public void add(String fault, Outcome outcome) {
        outcomes.computeIfAbsent(fault, key -> new ArrayList<>()).add(outcome);
    }

    @Override
    public String toString() {
        StringBuilder table = new StringBuilder("""
                Items lost / done twice, and after a takeover the seconds until work resumed: median (maximum)

                | fault | faults | job | items | unnamed | named | ShedLock | worse without a name |
                |---|---|---|---|---|---|---|---|
                """);
        outcomes.forEach((fault, all) -> Stream.of(Work.values()).forEach(work -> table.append(row(fault, work, all))));
        return table.toString();
    }

    /** Returns a table of two runs with the same faults. */
    public static String sideBySide(String release, List<Outcome> control, List<Outcome> current) {
        StringBuilder table = new StringBuilder("""
                Each cell has release %s first, and then the current version

                | fault | locks lost | names lost | runs lost | tasks lost | items lost | items done twice |
                |---|---|---|---|---|---|---|
                """.formatted(release));
        for (int i = 0; i < current.size(); i++) {
            List<Long> before = figures(control.get(i));
            List<Long> after = figures(current.get(i));
            table.append("| ").append(current.get(i).incident());
            for (int column = 0; column < after.size(); column++) {
                table.append(" | %d / %d".formatted(before.get(column), after.get(column)));
            }
            table.append(" |\n");
        }
        return table.toString();
    }

    private static List<Long> figures(Outcome outcome) {
        List<Damage> damage = ShopJob.ALL.stream()
                .filter(job -> job.guard() != Guard.SHEDLOCK)
                .map(outcome.damage()::get)
                .toList();
        Stream<Long> losses = Stream.of(Activity.values())
                .map(activity -> outcome.losses().stream()
                        .filter(loss -> loss.activity() == activity)
                        .count());
        long lost = damage.stream().mapToLong(Damage::lost).sum();
        long twice = damage.stream().mapToLong(Damage::duplicated).sum();
        return Stream.concat(losses, Stream.of(lost, twice)).toList();
    }

    private static String row(String fault, Work work, List<Outcome> all) {
        return "| %s | %d | %s | %d | %s | %d |\n"
                .formatted(
                        fault,
                        all.size(),
                        work.name().toLowerCase(Locale.ROOT),
                        all.stream().mapToLong(each -> each.incident().items()).sum(),
                        Stream.of(Guard.values())
                                .map(guard -> cell(new ShopJob(work, guard), all))
                                .collect(Collectors.joining(" | ")),
                        all.stream()
                                .filter(each -> each.isWorseThanNamed(new ShopJob(work, Guard.UNNAMED)))
                                .count());
    }

    private static String cell(ShopJob job, List<Outcome> all) {
        List<Damage> damage = all.stream().map(each -> each.damage().get(job)).toList();
        List<Duration> takeovers = all.stream()
                .map(each -> each.takeovers().get(job))
                .filter(Objects::nonNull)
                .toList();
        return "%d / %d%s"
                .formatted(
                        damage.stream().mapToLong(Damage::lost).sum(),
                        damage.stream().mapToLong(Damage::duplicated).sum(),
                        takeovers.isEmpty()
                                ? ""
                                : "; " + RelayReport.spread(takeovers, time -> time.toMillis() / 1e3) + " s");
    }
}
