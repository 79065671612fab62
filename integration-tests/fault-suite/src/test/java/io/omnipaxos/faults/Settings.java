package io.omnipaxos.faults;

import io.omnipaxos.faults.application.Job;
import io.omnipaxos.faults.cluster.Release;
import io.omnipaxos.faults.cluster.Target;
import io.omnipaxos.faults.shop.Incident;
import io.omnipaxos.faults.workload.Aim;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.ClassUtils;

/**
 * The settings of one run.
 *
 * @param url of an external database, or null
 * @param duration the run lasts at least this long, and until each fault has been injected once
 * @param count the run has at least this many faults
 * @param plan the fixed faults of {@link DefaultsScenario}, or empty for random ones
 * @param aims the points at which aimed faults strike
 * @param fenced false for the control, whose transactional workloads are expected to violate their rules
 * @param keys whether the nodes have keyed jobs and {@code @RunOnce}
 * @param work the application's work that the nodes have
 * @param suspending whether the fenced relay is a Kotlin coroutine
 * @param appends the commands per second that each node appends to a state machine, or 0
 * @param snapshots false keeps the whole log of a run with appends, which is compared at the end
 * @param nodes the size of the cluster
 * @param applicationPort whether embedded peers use the port of a web server instead of their own
 * @param release the directory with the jars that the nodes start with, or null for the current version
 * @param javaHome the JDK of the nodes, or null for that of this process
 * @param directory the parent of the run's own directory
 */
record Settings(
        Target target,
        String url,
        long seed,
        Duration duration,
        List<Fault> faults,
        int count,
        List<Incident> plan,
        List<Aim> aims,
        boolean fenced,
        boolean keys,
        Job.Selection work,
        boolean suspending,
        int appends,
        boolean snapshots,
        int nodes,
        boolean applicationPort,
        Path release,
        boolean virtualThreads,
        Path javaHome,
        Path directory) {

    private static final int DEFAULT_NODES = 3;
    private static final String PREFIX = "faults.";
    private static final Set<String> NAMES = Set.of(
            "target",
            "url",
            "seed",
            "duration",
            "kinds",
            "count",
            "plan",
            "aims",
            "fenced",
            "keys",
            "work",
            "suspending",
            "appends",
            "snapshots",
            "nodes",
            "application-port",
            "release",
            "virtual-threads",
            "java-home",
            "directory");

    Settings {
        if ((target == Target.EXTERNAL) != (url != null)) {
            throw new IllegalArgumentException(
                    "Set either faults.url or faults.target (embedded, postgresql, mariadb)");
        }
        if (work != Job.Selection.NONE && target == Target.EXTERNAL) {
            throw new IllegalArgumentException("faults.work needs a faults.target");
        }
        if (work != Job.Selection.NONE && work != Job.Selection.DEFAULTS && release != null) {
            throw new IllegalArgumentException(
                    "faults.work=" + work + " needs the current version. Remove faults.release");
        }
        if (appends != 0
                && (appends < 0 || target != Target.EMBEDDED || work != Job.Selection.NONE || release != null)) {
            throw new IllegalArgumentException(
                    "faults.appends must be positive, needs faults.target=embedded, and excludes faults.work and faults.release");
        }
        if (!snapshots && appends == 0) {
            throw new IllegalArgumentException("faults.snapshots=false needs faults.appends");
        }
        boolean twoReplicas = nodes == 2 && target != Target.EMBEDDED && work != Job.Selection.NONE;
        if (nodes != DEFAULT_NODES && !twoReplicas && !(nodes == 5 && appends > 0)) {
            throw new IllegalArgumentException(
                    "faults.nodes must be 3, or 2 in database mode with faults.work, or 5 with faults.appends");
        }
        if (work == Job.Selection.ADOPTION && (nodes != 2 || target != Target.POSTGRESQL)) {
            throw new IllegalArgumentException(
                    "faults.work=adoption needs faults.nodes=2 and faults.target=postgresql");
        }
        if (work == Job.Selection.DEFAULTS && target != Target.EMBEDDED) {
            throw new IllegalArgumentException("faults.work=defaults needs faults.target=embedded");
        }
        if (work != Job.Selection.DEFAULTS && !plan.isEmpty()) {
            throw new IllegalArgumentException("faults.plan needs faults.work=defaults");
        }
        if (suspending && (work != Job.Selection.RELAY || !ClassUtils.isPresent("kotlin.Unit", null))) {
            throw new IllegalArgumentException(
                    "faults.suspending needs faults.work=relay and the Maven profile coroutines");
        }
        for (Fault fault : faults) {
            if (!fault.suits(work)) {
                throw new IllegalArgumentException(fault + " does not apply to faults.work=" + work);
            }
            if (!fault.appliesTo(target)) {
                throw new IllegalArgumentException(
                        fault + " does not apply to " + target + ". Choose from " + Fault.of(target));
            }
            if (fault.needsCurrentVersion() && release != null) {
                throw new IllegalArgumentException(fault + " needs the current version. Remove faults.release");
            }
            if (fault.needsAppends() && appends == 0) {
                throw new IllegalArgumentException(fault + " needs faults.appends");
            }
            if (fault == Fault.MAJORITY_LOSS && nodes != 5) {
                throw new IllegalArgumentException(fault + " needs faults.nodes=5");
            }
            // Nodes that have joined have no relays, and those that stay keep their former peers.
            if (fault == Fault.MEMBER_REPLACEMENT
                    && !Set.of(fault, Fault.KILL, Fault.PAUSE).containsAll(faults)) {
                throw new IllegalArgumentException(fault + " can only be combined with KILL and PAUSE");
            }
            if (fault == Fault.LOCK_UPDATE && (release == null || !keys || faults.contains(Fault.LOCK_SWITCH))) {
                throw new IllegalArgumentException(
                        fault + " needs faults.release and faults.keys=true, and excludes LOCK_SWITCH");
            }
            if ((fault == Fault.FAILED_UPDATE || fault == Fault.LOCK_SWITCH) && !keys) {
                throw new IllegalArgumentException(fault + " needs faults.keys=true");
            }
        }
    }

    /** Reads the system properties that start with {@code faults.}. */
    static Settings fromSystemProperties() {
        return of(System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith(PREFIX))
                .collect(Collectors.toMap(name -> name.substring(PREFIX.length()), System::getProperty)));
    }

    static Settings of(Map<String, String> values) {
        for (String name : values.keySet()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException("Unknown property " + PREFIX + name);
            }
        }
        Target target = constant(Target.class, values.getOrDefault("target", "external"));
        Job.Selection work = constant(Job.Selection.class, values.getOrDefault("work", "none"));
        int appends = Integer.parseInt(values.getOrDefault("appends", "0"));
        boolean keys = !"false".equals(values.getOrDefault("keys", String.valueOf(!values.containsKey("release"))))
                && work == Job.Selection.NONE
                && appends == 0;
        return new Settings(
                target,
                values.get("url"),
                values.containsKey("seed")
                        ? Long.parseLong(values.get("seed"))
                        : ThreadLocalRandom.current().nextInt(1_000_000),
                DurationStyle.detectAndParse(values.getOrDefault("duration", "0s")),
                values.containsKey("kinds")
                        ? constants(Fault.class, values.get("kinds"))
                        : defaultFaults(target, values.containsKey("release"), keys, work),
                Integer.parseInt(values.getOrDefault("count", "0")),
                values.containsKey("plan")
                        ? Stream.of(values.get("plan").split(","))
                                .map(Incident::parse)
                                .toList()
                        : List.of(),
                values.containsKey("aims") ? constants(Aim.class, values.get("aims")) : List.of(Aim.values()),
                !"false".equals(values.get("fenced")),
                keys,
                work,
                Boolean.parseBoolean(values.get("suspending")),
                appends,
                !"false".equals(values.get("snapshots")),
                values.containsKey("nodes") ? Integer.parseInt(values.get("nodes")) : DEFAULT_NODES,
                Boolean.parseBoolean(values.get("application-port")),
                values.containsKey("release")
                        ? Path.of(values.get("release")).toAbsolutePath().normalize()
                        : null,
                Boolean.parseBoolean(values.get("virtual-threads")),
                values.containsKey("java-home")
                        ? Path.of(values.get("java-home")).toAbsolutePath()
                        : null,
                Path.of(values.getOrDefault("directory", "target/runs")).toAbsolutePath());
    }

    private static List<Fault> defaultFaults(Target target, boolean hasRelease, boolean keys, Job.Selection work) {
        return Fault.of(target).stream()
                .filter(fault -> fault.suits(work) && fault != Fault.LOCK_UPDATE && !fault.needsAppends())
                .filter(fault -> !(hasRelease && fault.needsCurrentVersion()))
                .filter(fault -> keys || (fault != Fault.FAILED_UPDATE && fault != Fault.LOCK_SWITCH))
                .toList();
    }

    private static <E extends Enum<E>> List<E> constants(Class<E> type, String names) {
        return Stream.of(names.split(",")).map(name -> constant(type, name)).toList();
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String name) {
        return Enum.valueOf(type, name.strip().replace('-', '_').toUpperCase(Locale.ROOT));
    }

    boolean hasWork() {
        return work != Job.Selection.NONE;
    }

    boolean hasAppends() {
        return appends > 0;
    }

    boolean hasAimedFaults() {
        return faults.stream().anyMatch(Fault::isAimed);
    }

    Release firstRelease() {
        return release == null ? Release.current() : Release.recorded(release);
    }

    /** Returns the options that repeat this run, without the URL, which may contain a password. */
    @Override
    public String toString() {
        return (url == null ? "-Dfaults.target=" + target : "-Dfaults.url=...")
                + " -Dfaults.seed=" + seed
                + " -Dfaults.duration=" + duration.toSeconds() + "s"
                + (faults.equals(defaultFaults(target, release != null, keys, work))
                        ? ""
                        : " -Dfaults.kinds=" + names(faults))
                + (count == 0 ? "" : " -Dfaults.count=" + count)
                + (plan.isEmpty()
                        ? ""
                        : " -Dfaults.plan="
                                + plan.stream().map(Incident::toString).collect(Collectors.joining(",")))
                + (aims.equals(List.of(Aim.values())) ? "" : " -Dfaults.aims=" + names(aims))
                + (fenced ? "" : " -Dfaults.fenced=false")
                + (keys == (release == null) || hasWork() || hasAppends() ? "" : " -Dfaults.keys=" + keys)
                + (hasWork() ? " -Dfaults.work=" + work : "")
                + (suspending ? " -Pcoroutines -Dfaults.suspending=true" : "")
                + (hasAppends() ? " -Dfaults.appends=" + appends : "")
                + (snapshots ? "" : " -Dfaults.snapshots=false")
                + (nodes == DEFAULT_NODES ? "" : " -Dfaults.nodes=" + nodes)
                + (applicationPort ? " -Dfaults.application-port=true" : "")
                + (release == null ? "" : " -Dfaults.release=" + release)
                + (virtualThreads ? " -Dfaults.virtual-threads=true" : "")
                + (javaHome == null ? "" : " -Dfaults.java-home=" + javaHome);
    }

    private static String names(List<? extends Enum<?>> constants) {
        return constants.stream().map(Enum::name).collect(Collectors.joining(","));
    }
}
