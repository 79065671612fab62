package io.omnipaxos.exploration;

import io.omnipaxos.cluster.Quorums;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the text of a {@link Schedule}. */
final class ScheduleParser {

    private static final int MAX_NODES = 9;
    private static final String EXAMPLE = "3/2/2 extended: +0 cut 1-2 2-3; +7 restart 1";
    private static final Pattern QUORUMS = Pattern.compile("(\\d)/(\\d)/(\\d)");
    private static final Pattern STEP = Pattern.compile("\\+(\\d{1,4}) (\\S+)(.*)");
    private static final Pattern PID = Pattern.compile("\\d");

    private ScheduleParser() {}

    /** @throws IllegalArgumentException with the cause and its fix, if the text is not a schedule */
    static Schedule parse(String text) {
        String[] parts = text.replaceAll("\\s+", " ").split(":", -1);
        if (parts.length != 2) {
            throw invalid(text, "it needs exactly one colon, after the cluster", "Write it like '" + EXAMPLE + "'");
        }
        Schedule schedule = Schedule.of(setup(parts[0].strip()));
        if (!parts[1].isBlank()) {
            for (String step : parts[1].split(";", -1)) {
                schedule = withStep(schedule, step.strip());
            }
        }
        return schedule;
    }

    private static Setup setup(String text) {
        List<String> words = List.of(text.split(" ", -1));
        Set<Setup.Option> options = words.stream()
                .skip(1)
                .map(word -> named(word, Setup.Option.values(), "option"))
                .collect(Collectors.toSet());
        return new Setup(quorums(words.get(0)), options);
    }

    private static Quorums quorums(String text) {
        String fix = "Write nodes/read quorum/write quorum for 3 to " + MAX_NODES + " nodes, like '5/4/2'";
        Matcher sizes = QUORUMS.matcher(text);
        if (!sizes.matches() || Integer.parseInt(sizes.group(1)) < 3) {
            throw invalid(text, "this is not a cluster that can be explored", fix);
        }
        try {
            return new Quorums(
                    Integer.parseInt(sizes.group(1)),
                    Integer.parseInt(sizes.group(2)),
                    Integer.parseInt(sizes.group(3)));
        } catch (IllegalArgumentException rejected) {
            throw invalid(text, String.valueOf(rejected.getMessage()), fix);
        }
    }

    private static Schedule withStep(Schedule schedule, String text) {
        Matcher step = STEP.matcher(text);
        if (!step.matches()) {
            throw invalid(
                    text,
                    "a step is a number of moments from +0 to +9999 and a disturbance",
                    "Write it like '+2 crash 1', with semicolons between steps");
        }
        Kind kind = named(step.group(2), Kind.values(), "disturbance");
        String target = step.group(3);
        if (!target.matches(patternOf(kind.target()))) {
            throw invalid(text, "the arguments do not fit " + kind, "Write it like '+2 " + kind.example() + "'");
        }
        List<Long> pids = PID.matcher(target)
                .results()
                .map(pid -> Long.valueOf(pid.group()))
                .toList();
        checkPids(text, pids, schedule.setup().quorums().nodes());
        return schedule.then(Integer.parseInt(step.group(1)), new Disturbance(kind, pids));
    }

    private static String patternOf(Kind.Target target) {
        return switch (target) {
            case NONE -> "";
            case NODE -> " \\d";
            case DIRECTION -> " \\d>\\d";
            case LINKS -> "( \\d-\\d)++";
        };
    }

    private static void checkPids(String step, List<Long> pids, int nodes) {
        for (int position = 0; position < pids.size(); position++) {
            long pid = pids.get(position);
            if (pid < 1 || pid > nodes) {
                throw invalid(step, "there is no node " + pid, "Name nodes from 1 to " + nodes);
            }
            if (position % 2 == 1 && pid == pids.get(position - 1)) {
                throw invalid(step, "node " + pid + " has no link to itself", "Name two different nodes");
            }
        }
    }

    private static <T> T named(String word, T[] choices, String what) {
        return Stream.of(choices)
                .filter(choice -> choice.toString().equals(word))
                .findFirst()
                .orElseThrow(() -> invalid(word, "there is no such " + what, "Use one of " + Arrays.toString(choices)));
    }

    private static IllegalArgumentException invalid(String text, String cause, String fix) {
        return new IllegalArgumentException("Cannot read '" + text + "' in the schedule: " + cause + ". " + fix + ".");
    }
}
