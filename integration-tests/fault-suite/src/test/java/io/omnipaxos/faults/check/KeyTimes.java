package io.omnipaxos.faults.check;

import io.omnipaxos.faults.history.Event;
import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.History;
import io.omnipaxos.faults.workload.KeyCatalog;
import io.omnipaxos.faults.workload.KeyCatalog.Listing;
import io.omnipaxos.faults.workload.KeyCatalog.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the times of the keys with the catalog. A schedule is binding only while all nodes agree on it. */
final class KeyTimes {

    private final History history;
    private final Event origin;
    private final Map<String, JobTimes> keys;
    private final Collection<List<Event>> listsByProcess;
    private final Map<String, Long> lastEvents;

    private KeyTimes(History history, Event origin) {
        this.history = history;
        this.origin = origin;
        this.keys = JobTimes.byJob(history);
        this.listsByProcess = history.of(Kind.KEYS_LISTED)
                .collect(Collectors.groupingBy(Event::source))
                .values();
        this.lastEvents = history.events().stream().collect(Collectors.toMap(Event::source, Event::end, Math::max));
    }

    /** Is empty in a run without keys. */
    static Stream<KeyTimes> of(History history) {
        return history.of(Kind.KEYS_ORIGIN).map(origin -> new KeyTimes(history, origin));
    }

    /** Finds starts that do not fit the schedule of their key. */
    Stream<Violation> wrongTimes() {
        long end = history.events().get(history.events().size() - 1).start();
        List<Violation> violations = new ArrayList<>();
        for (Listing listing : listings(wallClock(end))) {
            for (List<Event> starts : agreedStarts(listing)) {
                for (int i = 0; i < starts.size(); i++) {
                    long time = starts.get(i).value();
                    boolean fits = switch (listing.type()) {
                        case CRON -> time % listing.value() == 0;
                        case INSTANT -> time == listing.value();
                        // The same time twice is a violation of another rule.
                        case RATE ->
                            i == 0
                                    || time == starts.get(i - 1).value()
                                    || time - starts.get(i - 1).value() >= listing.value();
                    };
                    if (!fits) {
                        violations.add(new Violation("a start does not fit " + listing, starts.get(i)));
                    }
                }
            }
        }
        return violations.stream();
    }

    /** Finds times that neither started nor are reported. Is empty until the suite has asked for the accounts. */
    Stream<Violation> unaccountedTimes() {
        return history.of(Kind.ACCOUNTS_DUE)
                .flatMap(due -> listings(wallClock(due.start())).stream()
                        .flatMap(listing ->
                                listing.type() == Type.INSTANT ? lostInstant(listing, due) : gaps(listing, due)));
    }

    /** An instant runs however late, so it may be lost only if it is removed before the cluster has to make progress. */
    private Stream<Violation> lostInstant(Listing listing, Event due) {
        boolean wasOwed = history.of(Kind.KEYS_DUE)
                .map(progress -> wallClock(progress.start()))
                .anyMatch(time -> listing.value() <= time
                        && listing.contains(time)
                        && listing.contains(time + Progress.BOUND.toMillis()));
        JobTimes key = keys.get(listing.id());
        return wasOwed && (key == null || !key.runTimes().contains(listing.value()))
                ? Stream.of(new Violation("the instant of " + listing + " did not run", due))
                : Stream.empty();
    }

    /**
     * Checks from the first to the last start, because a new schedule has no missed past and a removed key loses its record. A key that
     * is never removed is checked up to the request.
     */
    private Stream<Violation> gaps(Listing listing, Event due) {
        boolean staysListed = listing.until() == KeyCatalog.FOREVER;
        List<List<Event>> periods = agreedStarts(listing);
        List<Violation> violations = new ArrayList<>();
        if (staysListed && (periods.isEmpty() || periods.get(periods.size() - 1).isEmpty())) {
            violations.add(new Violation(listing.id() + " did not start", due));
        }
        for (int i = 0; i < periods.size(); i++) {
            List<Event> starts = periods.get(i);
            if (starts.isEmpty()) {
                continue;
            }
            long end = wallClock(due.start());
            if (!staysListed || i < periods.size() - 1) {
                end = Math.min(end, starts.get(starts.size() - 1).value());
            }
            NavigableSet<Long> accounted = keys.get(listing.id()).accountedTimes();
            for (long time = starts.get(0).value(); time + listing.value() <= end; ) {
                Long next = accounted.higher(time);
                // A late run of a fixed rate shifts the later ones by less than a period.
                if (next == null || next - time >= 2 * listing.value()) {
                    violations.add(
                            new Violation(listing.id() + " neither started nor reported the time after " + time, due));
                    break;
                }
                time = next;
            }
        }
        return violations.stream();
    }

    private List<Listing> listings(long time) {
        return new KeyCatalog(origin.value()).listings(time);
    }

    /** Returns the starts for the times at which all nodes had this listing, sorted by time, for each period between restores. */
    private List<List<Event>> agreedStarts(Listing listing) {
        JobTimes key = keys.get(listing.id());
        if (key == null) {
            return List.of();
        }
        long agreed = agreedSince(listing.from());
        return key.startsBetweenRestores()
                .map(starts -> starts.stream()
                        .filter(start -> start.value() >= agreed && listing.contains(start.value()))
                        // A changed period counts from the last run, so its first time can precede the change.
                        .filter(start -> listing.contains(wallClock(start.start())))
                        .toList())
                .toList();
    }

    /** A process has applied a list when it returns the following one. Until then, or until its end, it may use an older list. */
    private long agreedSince(long change) {
        long agreed = change;
        for (List<Event> lists : listsByProcess) {
            int stale = lists.size() - 1;
            while (stale >= 0 && lists.get(stale).value() >= change) {
                stale--;
            }
            if (stale >= 0) {
                long applied = stale + 2 < lists.size()
                        ? lists.get(stale + 2).end()
                        : lastEvents.get(lists.get(0).source());
                agreed = Math.max(agreed, wallClock(applied));
            }
        }
        return agreed;
    }

    private long wallClock(long nanos) {
        return wallClock(origin, nanos);
    }

    /** Converts a time of an event to epoch milliseconds. */
    static long wallClock(Event origin, long nanos) {
        return origin.value() + (nanos - origin.start()) / 1_000_000;
    }
}
