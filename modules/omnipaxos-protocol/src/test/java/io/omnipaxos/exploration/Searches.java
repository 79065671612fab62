package io.omnipaxos.exploration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * The searches by name, the short ones first. This module's README summarizes them.
 *
 * <p>A client appends and reads every two fifths of an election timeout, and the nodes compact their logs every five entries. Clocks drift
 * by the configured bound of 10 %.
 *
 * <p>{@code 5/4/2} means five nodes, a read quorum of four and a write quorum of two. The last arguments of a search are its windows, one
 * for each disturbance. A window counts the ticks after the previous disturbance, so 1 means before the next tick. An election timeout has
 * five ticks, or ten with {@code fine}.
 */
final class Searches {

    private static final Kind[] ALL_BUT_CUTS =
            EnumSet.complementOf(EnumSet.of(Kind.CUT, Kind.WAIT)).toArray(Kind[]::new);

    private Searches() {}

    static Map<String, Search> gate() {
        Map<String, Search> searches = new LinkedHashMap<>();
        searches.put(
                "three nodes, any disturbance",
                any(beginnings("3/2/2:", "3/3/2:", "3/2/2 extended:", "3/2/2 fine:"), 5));
        searches.put("five nodes, any disturbance but a cut", of(beginnings("5/3/3:", "5/4/2:"), ALL_BUT_CUTS, 1));
        searches.put("five nodes, every topology", topologies(beginnings("5/3/3:", "5/4/2:"), 1));
        searches.put("four nodes, every topology at a cold start", topologies(coldStarts("4/3/3 cold:", 2), 1));
        searches.put(
                "three nodes, any disturbance at a cold start",
                any(List.of(coldStart("3/2/2 cold late:", 0, 0, 0)), 12));
        searches.put("three nodes, any disturbance after a history", any(historiesOfThree(), 5));
        searches.put("three nodes, any disturbance while the lease changes", any(changingLeases("3/2/2"), 5));
        searches.put(
                "five nodes, any disturbance but a cut while the lease changes",
                of(changingLeases("5/3/3"), ALL_BUT_CUTS, 1));
        searches.put("five nodes, every topology after a history", topologies(historiesOfFive(), 1));
        searches.put("three nodes with flexible quorums, any two disturbances", any(beginnings("3/3/2:"), 1, 1));
        searches.put("three nodes, any two disturbances", any(beginnings("3/2/2:"), 1, 8));
        return searches;
    }

    static Map<String, Search> deep() {
        Map<String, Search> searches = new LinkedHashMap<>();
        searches.put(
                "five nodes, every topology at every tick of a round",
                topologies(beginnings("5/3/3:", "5/4/2:", "5/4/3:", "5/3/3 extended:"), 5));
        searches.put("four nodes, every topology at a cold start", topologies(coldStarts("4/3/3 cold late:", 3), 2));
        searches.put("five nodes, every topology at a cold start", topologies(coldStarts("5/3/3 cold:", 2), 1));
        searches.put(
                "five nodes, any two disturbances but cuts", of(beginnings("5/3/3:", "5/4/2:"), ALL_BUT_CUTS, 1, 1));
        searches.put("three nodes, any two disturbances", any(beginnings("3/2/2:"), 5, 15));
        searches.put(
                "three nodes with other settings, any two disturbances",
                any(beginnings("3/3/2:", "3/2/2 extended:", "3/2/2 late fine:"), 1, 12));
        searches.put("three nodes, any two disturbances after a history", any(historiesOfThree(), 1, 2));
        searches.put(
                "three nodes, three cuts, restarts or campaigns",
                of(beginnings("3/2/2:"), new Kind[] {Kind.CUT, Kind.RESTART, Kind.CAMPAIGN}, 1, 8, 6));
        searches.put(
                "three nodes, three crashes, stalls, lost disks, handovers or replacements",
                of(
                        beginnings("3/2/2:"),
                        new Kind[] {Kind.CRASH, Kind.STALL, Kind.WIPE, Kind.HANDOVER, Kind.REPLACE, Kind.HEAL},
                        1,
                        4,
                        4));
        return searches;
    }

    /** States that matter to the safety argument, and that take more disturbances than a search can spare. */
    private static List<Schedule> historiesOfThree() {
        return beginnings(
                // Extended grants last, and the leader asks for ordinary ones again.
                "3/2/2 extended: +0 extend; +1 wait",
                // An isolated leader has uncommitted entries, and its successor is established.
                "3/2/2 extended: +0 cut 1-2 2-3; +18 wait",
                // The successor's first entry is chosen, which no node knows. The former leader returns with a longer
                // log.
                "3/2/2: +0 cut 1-2 2-3; +9 cut 1-3 2-3",
                // A follower knows nothing of the second ballot, and old messages wait on its links.
                "3/2/2: +0 hold 1>2; +0 hold 2>1; +2 handover 2; +8 wait",
                // A release and the votes for two ballots of one leader are late.
                "3/2/2: +0 handover 2; +2 hold 1>2; +6 hold 2>1; +0 handover 2; +6 wait",
                // A follower has not heard that its leader has handed over.
                "3/2/2: +0 hold 2>1; +0 handover 3; +8 wait",
                // A follower has promised the ballot of a candidate that did not win.
                "3/2/2: +0 cut 1-2; +6 campaign 1; +1 wait");
    }

    /** The lease is between its bounds, grows, shrinks, or does both while the responses to earlier heartbeats are on their way. */
    private static List<Schedule> changingLeases(String quorums) {
        return beginnings(
                quorums + " pausing:",
                quorums + " pausing: +0 extend",
                quorums + " extended pausing: +0 extend",
                quorums + " pausing: +0 delay 2; +2 extend",
                quorums + " extended pausing: +0 delay 2; +2 extend; +1 extend");
    }

    private static List<Schedule> historiesOfFive() {
        return beginnings(
                // The nodes with the highest pids lag, so the likely candidates have outdated logs.
                "5/3/3: +0 cut 2-4 2-5; +4 wait",
                // A minority has entries of the first ballot, and the majority has just elected another leader.
                "5/3/3: +0 cut 1-3 1-4 1-5 2-3 2-4 2-5; +12 wait");
    }

    /** Returns a test for each search, which prints what it has covered. */
    static Stream<DynamicTest> asTests(Map<String, Search> searches) {
        return searches.entrySet().stream()
                .map(named -> dynamicTest(named.getKey(), () -> {
                    Coverage coverage = named.getValue().run();
                    System.out.println(named.getKey() + ": " + coverage);
                    assertThat(coverage.schedules())
                            .isGreaterThan(named.getValue().alphabet().size());
                }));
    }

    private static Search any(List<Schedule> beginnings, Integer... windows) {
        return new Search(beginnings, Disturbance.all(beginnings.get(0).setup()), List.of(windows));
    }

    private static Search topologies(List<Schedule> beginnings, Integer... windows) {
        return of(beginnings, new Kind[] {Kind.CUT}, windows);
    }

    private static Search of(List<Schedule> beginnings, Kind[] kinds, Integer... windows) {
        return new Search(beginnings, Disturbance.all(beginnings.get(0).setup(), kinds), List.of(windows));
    }

    private static List<Schedule> beginnings(String... schedules) {
        return Stream.of(schedules).map(ScheduleParser::parse).toList();
    }

    /** Returns every way to start each node at one of the first ticks, followed by the time in which the nodes introduce themselves. */
    private static List<Schedule> coldStarts(String setup, int ticks) {
        int nodes = ScheduleParser.parse(setup).setup().quorums().nodes();
        return IntStream.range(0, (int) Math.pow(ticks, nodes))
                .mapToObj(number -> IntStream.iterate(number, rest -> rest / ticks)
                        .limit(nodes)
                        .map(rest -> rest % ticks)
                        .toArray())
                .filter(starts -> IntStream.of(starts).anyMatch(tick -> tick == 0))
                .map(starts -> coldStart(setup, starts).then(2, Disturbance.WAIT))
                .toList();
    }

    /** @param starts the tick at which each node starts */
    private static Schedule coldStart(String setup, int... starts) {
        Schedule schedule = ScheduleParser.parse(setup);
        int previous = 0;
        for (int tick = 0; schedule.steps().size() < starts.length; tick++) {
            for (int node = 0; node < starts.length; node++) {
                if (starts[node] == tick) {
                    // The messages of a start take a moment of their own before the next tick.
                    int moments = tick == previous ? 0 : tick - previous + 1;
                    schedule = schedule.then(moments, new Disturbance(Kind.RESTART, List.of(node + 1L)));
                    previous = tick;
                }
            }
        }
        return schedule;
    }
}
