package io.omnipaxos.spring.docs;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.micrometer.core.instrument.Meter;
import io.omnipaxos.fixtures.DocumentedMeter;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Renders the meters of a running node as the table of the reference page. What a registry does not have is kept from the present page:
 * the advice, what an open tag stands for, and the tag values of timers that a healthy node has not recorded yet.
 */
final class MeterTable {

    /** Tags whose values come from the application. */
    private static final Set<String> OPEN_TAGS = Set.of("error", "peer", "name", "method", "task");

    private final Map<String, DocumentedMeter> rows = new TreeMap<>();
    private final String observations;

    MeterTable(String page) throws IOException {
        observations = Files.readString(Repository.mainSource("io/omnipaxos/spring/observation/OmniPaxosObservation"));
        DocumentedMeter.parse(page).forEach(meter -> rows.put(meter.name(), meter));
    }

    Map<String, DocumentedMeter> rows() {
        return rows;
    }

    String render(Collection<Meter.Id> meters) {
        return "| meter | type | unit | tags | meaning | watch for |\n|---|---|---|---|---|---|\n"
                + meters.stream().collect(groupingBy(Meter.Id::getName, TreeMap::new, toList())).values().stream()
                        .map(this::row)
                        .collect(joining());
    }

    private String row(List<Meter.Id> series) {
        Meter.Id meter = series.get(0);
        DocumentedMeter kept =
                rows.getOrDefault(meter.getName(), new DocumentedMeter(meter.getName(), "", "", Map.of(), ""));
        Map<String, Set<String>> tags = new TreeMap<>();
        series.stream().flatMap(id -> id.getTags().stream()).forEach(tag -> {
            Set<String> values = tags.computeIfAbsent(tag.getKey(), key -> new TreeSet<>());
            boolean isOpen = OPEN_TAGS.contains(tag.getKey());
            if (!isOpen) {
                values.add(tag.getValue());
            }
            if (isOpen || meter.getDescription() == null) {
                values.addAll(kept.tags().getOrDefault(tag.getKey(), Set.of()));
            }
        });
        return "| `%s` | %s | %s | %s | %s | %s |\n"
                .formatted(
                        meter.getName(),
                        meter.getType().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        Objects.toString(meter.getBaseUnit(), ""),
                        tags.entrySet().stream()
                                .map(tag -> "`" + tag.getKey() + "`"
                                        + (tag.getValue().isEmpty() ? "" : ": " + String.join(", ", tag.getValue())))
                                .collect(joining("; ")),
                        Objects.requireNonNullElseGet(meter.getDescription(), () -> ofObservation(meter.getName())),
                        kept.advice());
    }

    /** The timer of an observation has no description, so its Javadoc serves as one. */
    private String ofObservation(String meter) {
        if (meter.endsWith(".active")) {
            return "Those of `" + meter.replace(".active", "") + "` that are in progress";
        }
        String constant = meter.replace("omnipaxos.", "").replace('.', '_').toUpperCase(Locale.ROOT);
        return Pattern.compile("/\\*\\* (.*)\\. \\*/\\s+" + constant + " \\{")
                .matcher(observations)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1)
                .replaceAll("\\{@code (.*?)}", "`$1`");
    }
}
