package io.omnipaxos.companions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One application, started as it is and started again with a guest: an artifact that its developer adds. */
final class Comparison {

    static final String STARTER = "omnipaxos-spring-boot-starter";

    /** What the starter adds that is not of its own types. */
    private static final Set<String> OURS = Set.of(
            "health omnipaxos",
            "bean omniPaxosPeerFilter",
            "bean omniPaxosPeerServlet",
            "bean omniPaxosRequestThreadsFilter");

    private Comparison() {}

    /** What the guest changes, apart from what it brings itself; one line for each difference. */
    static List<String> differences(Class<?> application, String guest) throws Exception {
        List<String> artifacts =
                new ArrayList<>(List.of(application.getAnnotation(Needs.class).value()));
        Map<String, String> without = Start.of(application, artifacts);
        if (without.containsKey(Visit.FAILURE)) {
            throw new IllegalStateException("It fails without " + guest + ": " + without);
        }
        artifacts.add(guest);
        Map<String, String> with = Start.of(application, artifacts);
        if (with.containsKey(Visit.FAILURE)) {
            return List.of("It fails with " + guest + ": " + with);
        }
        SortedSet<String> names = new TreeSet<>(without.keySet());
        names.addAll(with.keySet());
        return names.stream()
                .filter(name -> !Objects.equals(without.get(name), with.get(name)))
                .filter(name -> !isOurs(name, with.get(name)))
                .map(name -> name + ": " + with.get(name) + " instead of " + without.get(name))
                .toList();
    }

    private static boolean isOurs(String name, @Nullable String with) {
        return OURS.contains(name) || (with != null && name.startsWith("bean ") && with.startsWith("io.omnipaxos."));
    }
}
