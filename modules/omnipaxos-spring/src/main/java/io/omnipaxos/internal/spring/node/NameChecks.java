package io.omnipaxos.internal.spring.node;

import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports misspelt names, after the application has declared its own and before the node becomes a candidate. */
public final class NameChecks extends AbstractLifecycle {

    private static final Logger LOGGER = LoggerFactory.getLogger(NameChecks.class);

    private static final int LISTED_NAMES = 20;

    private final Leaderships leaderships;
    private final Map<String, List<String>> configured;
    private final Predicate<String> keyedJobs;

    /** Creates checks that also accept the names of these keyed jobs in a property. */
    public NameChecks(Leaderships leaderships, Map<String, List<String>> configured, Predicate<String> keyedJobs) {
        this.leaderships = leaderships;
        this.keyedJobs = keyedJobs;
        this.configured = new TreeMap<>(configured);
    }

    @Override
    public void start() {
        List<String> declared = leaderships.status().stream()
                .filter(NameStatus::declared)
                .map(NameStatus::name)
                .toList();
        Map<String, List<String>> spellings = declared.stream().collect(Collectors.groupingBy(NameChecks::normalized));
        spellings.values().stream()
                .filter(names -> names.size() > 1)
                .forEach(names -> LOGGER.warn(
                        "The names {} differ only in case or separators. They are separate leaderships, which different"
                                + " nodes can hold at the same time. Use one spelling if you mean one leadership",
                        names));
        List<StartupFault> faults = new ArrayList<>();
        configured.forEach((property, names) -> names.stream()
                .filter(keyedJobs.negate())
                .forEach(name -> {
                    List<String> similar = spellings.get(normalized(name));
                    if (similar == null) {
                        warnOfUnknown(property, name, declared);
                    } else if (!similar.contains(name)) {
                        faults.add(new StartupFault(
                                property + " lists '" + name + "', but the application declares '" + similar.getFirst()
                                        + "'. Names must match exactly.",
                                "Write '" + similar.getFirst() + "' in " + property + "."));
                    }
                }));
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults);
        }
        super.start();
    }

    /** Not an error, because the application may declare the name later. */
    private static void warnOfUnknown(String property, String name, List<String> declared) {
        LOGGER.warn(
                "{} lists '{}', which this node has not declared. Correct the spelling, unless the application declares"
                        + " the name later. Declared names: {}{}",
                property,
                name,
                declared.stream().limit(LISTED_NAMES).toList(),
                declared.size() > LISTED_NAMES ? " and " + (declared.size() - LISTED_NAMES) + " more" : "");
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_.\\s]", "");
    }

    @Override
    public int getPhase() {
        return Integer.MAX_VALUE - 1;
    }
}
