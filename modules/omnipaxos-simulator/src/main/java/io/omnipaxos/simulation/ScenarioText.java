package io.omnipaxos.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.node.ElectionAlgorithm;
import io.omnipaxos.simulation.SimulationSettings.Disks;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Scenarios as text: a line for each setting, then one for each action. What follows a # is a comment. */
final class ScenarioText {

    private static final int MOST_NODES = 100;
    private static final Map<String, ElectionAlgorithm> ELECTIONS =
            Arrays.stream(ElectionAlgorithm.values()).collect(Collectors.toMap(ElectionAlgorithm::title, each -> each));
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final Map<String, Setting> values = new TreeMap<>();
    private final List<NumberedAction> plan = new ArrayList<>();

    private record Setting(int line, String value) {}

    private record NumberedAction(int line, Action action) {}

    private ScenarioText() {}

    static String of(Scenario scenario) {
        SimulationSettings settings = scenario.settings();
        LinkConditions link = settings.link();
        String head = String.join(
                "\n",
                "seed " + settings.seed(),
                "nodes " + settings.nodes(),
                "spares " + settings.spares(),
                "read-quorum " + settings.quorums().read(),
                "write-quorum " + settings.quorums().write(),
                "latency-nanos " + link.latencyNanos(),
                "spread " + link.spread(),
                "slow-share " + link.slowShare(),
                "loss " + link.loss(),
                "duplication " + link.duplication(),
                "ordered " + link.ordered(),
                "bytes-per-second " + link.bytesPerSecond(),
                "sync-nanos " + settings.syncNanos(),
                "disks " + settings.disks().name().toLowerCase(Locale.ROOT),
                "clock-drift " + settings.clockDrift(),
                "drain-nanos " + settings.drainNanos(),
                "message-bytes " + settings.messageBytes(),
                "snapshot-entries " + settings.snapshotEntries(),
                "election " + settings.election().title());
        return head + "\n"
                + scenario.plan().stream().map(action -> action + "\n").collect(Collectors.joining());
    }

    /**
     * Reads a file.
     *
     * @throws IllegalArgumentException if it holds no text, or none that is a scenario
     */
    static Scenario read(byte[] file) {
        try {
            return parse(UTF_8.newDecoder().decode(ByteBuffer.wrap(file)).toString());
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("this is no text in UTF-8: save the plan as UTF-8", e);
        }
    }

    static Scenario parse(String text) {
        ScenarioText read = new ScenarioText();
        boolean marked = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK;
        List<String> lines = text.substring(marked ? 1 : 0).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).replaceFirst("#.*", "").trim();
            int number = i + 1;
            if (!line.isEmpty()) {
                in(number, () -> read.take(number, line));
            }
        }
        SimulationSettings settings = read.settings();
        read.values.forEach((name, setting) -> {
            throw new IllegalArgumentException("line " + setting.line() + ": there is no setting '" + name + "'");
        });
        read.plan.forEach(numbered ->
                in(numbered.line(), () -> PlanRules.check(numbered.action(), settings.nodes() + settings.spares())));
        return new Scenario(
                settings, read.plan.stream().map(NumberedAction::action).toList());
    }

    private static void in(int line, Runnable reading) {
        try {
            reading.run();
        } catch (IllegalArgumentException refused) {
            throw new IllegalArgumentException("line " + line + ": " + refused.getMessage(), refused);
        }
    }

    private void take(int number, String line) {
        if (Character.isDigit(line.charAt(0))) {
            plan.add(new NumberedAction(number, Action.parse(line)));
            return;
        }
        String[] words = line.split("\\s+", -1);
        if (words.length != 2) {
            throw new IllegalArgumentException("'" + line + "' is no setting: write 'nodes 3'");
        }
        if (values.put(words[0], new Setting(number, words[1])) != null) {
            throw new IllegalArgumentException("'" + words[0] + "' is set twice");
        }
    }

    /** What is not set is as in a healthy cluster. */
    private SimulationSettings settings() {
        int nodes = count("nodes", 3);
        int spares = count("spares", 0);
        if (nodes < 1 || (long) nodes + spares > MOST_NODES) {
            throw new IllegalArgumentException(
                    "a cluster has 1 to " + MOST_NODES + " nodes, not " + nodes + " and " + spares + " spares");
        }
        SimulationSettings usual = SimulationSettings.of(number("seed", 0), nodes);
        LinkConditions link = usual.link();
        Quorums quorums = new Quorums(
                nodes,
                count("read-quorum", usual.quorums().read()),
                count("write-quorum", usual.quorums().write()));
        SimulationSettings settings = new SimulationSettings(
                usual.seed(),
                nodes,
                spares,
                quorums,
                new LinkConditions(
                        number("latency-nanos", link.latencyNanos()),
                        fraction("spread", link.spread()),
                        fraction("slow-share", link.slowShare()),
                        fraction("loss", link.loss()),
                        fraction("duplication", link.duplication()),
                        oneOf("ordered", link.ordered(), Map.of("true", true, "false", false)),
                        number("bytes-per-second", link.bytesPerSecond())),
                number("sync-nanos", usual.syncNanos()),
                oneOf("disks", usual.disks(), Map.of("memory", Disks.MEMORY, "files", Disks.FILES)),
                fraction("clock-drift", usual.clockDrift()),
                number("drain-nanos", usual.drainNanos()),
                count("message-bytes", usual.messageBytes()),
                number("snapshot-entries", usual.snapshotEntries()),
                oneOf("election", usual.election(), ELECTIONS));
        // A node refuses what it cannot run with.
        Object _ = settings.of(1);
        return settings;
    }

    static ElectionAlgorithm election(String title) {
        ElectionAlgorithm election = ELECTIONS.get(title);
        if (election == null) {
            throw new IllegalArgumentException(
                    "'" + title + "' is none of the elections " + new TreeSet<>(ELECTIONS.keySet()));
        }
        return election;
    }

    private int count(String name, int usual) {
        return value(name, usual, "no whole number from 0 to " + Integer.MAX_VALUE, word -> {
            int value = Integer.parseInt(word);
            if (value < 0) {
                throw new IllegalArgumentException(word);
            }
            return value;
        });
    }

    private long number(String name, long usual) {
        return value(name, usual, "no whole number", Long::parseLong);
    }

    private double fraction(String name, double usual) {
        return value(name, usual, "no number", Double::parseDouble);
    }

    private <T> T oneOf(String name, T usual, Map<String, T> known) {
        return value(name, usual, "none of " + new TreeSet<>(known.keySet()), word -> {
            T value = known.get(word.toLowerCase(Locale.ROOT));
            if (value == null) {
                throw new IllegalArgumentException(word);
            }
            return value;
        });
    }

    /** @param otherwise what a word is that cannot be read */
    private <T> T value(String name, T usual, String otherwise, Function<String, T> reader) {
        Setting setting = values.remove(name);
        if (setting == null) {
            return usual;
        }
        try {
            return reader.apply(setting.value());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "line " + setting.line() + ": '" + setting.value() + "' for '" + name + "' is " + otherwise, e);
        }
    }
}
