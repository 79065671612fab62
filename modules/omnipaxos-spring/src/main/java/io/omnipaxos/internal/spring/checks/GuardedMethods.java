package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.reflection.KotlinNames;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import io.omnipaxos.spring.LeaderRevokedEvent;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.StartupFault;
import io.omnipaxos.spring.WhileLeader;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/** The leader-only, exclusive and run-once methods of one class, and what cannot work about them. */
public final class GuardedMethods {

    private static final GuardedMethods NONE = new GuardedMethods(Object.class);

    private final Class<?> type;
    private final Map<Method, LeaderOnlyMethod> methods = new LinkedHashMap<>();

    private final Map<Method, CandidateMethod> exclusive = new LinkedHashMap<>();
    private final Map<Method, CandidateMethod> runOnce = new LinkedHashMap<>();

    private final List<StartupFault> faults = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private GuardedMethods(Class<?> type) {
        this.type = type;
    }

    /**
     * Looks at all methods of a class, inherited ones as well: who annotates a class expects that nothing on it runs
     * unguarded.
     */
    public static GuardedMethods of(Class<?> type) {
        GuardedMethods guarded = new GuardedMethods(type);
        Optional<Otherwise> ofType = declared(MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY));
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            // A default method may come before that of a superclass which takes its place.
            Method present = method.isDefault() ? AopUtils.getMostSpecificMethod(method, type) : method;
            CandidateMethod candidate = new CandidateMethod(type, present);
            guarded.add(candidate, ofType);
            guarded.addExclusive(candidate);
            guarded.addRunOnce(candidate);
        }
        if (guarded.faults.isEmpty()) {
            guarded.faults.addAll(ExclusiveRefusal.selfCalls(type, guarded.exclusive()));
        }
        if (guarded.isEmpty() && guarded.faults.isEmpty()) {
            return guarded.warnings.isEmpty() ? NONE : guarded;
        }
        if (Modifier.isFinal(type.getModifiers()) && !Proxy.isProxyClass(type)) {
            guarded.faults.add(0, Refusal.finalClass(guarded.guard(), type));
        }
        return guarded;
    }

    private void add(CandidateMethod candidate, Optional<Otherwise> ofType) {
        Optional<Otherwise> ofMethod = declared(candidate.annotations());
        boolean isOfType = ofMethod.isEmpty() && ofType.isPresent() && ClassCoverage.covers(candidate);
        Optional<Otherwise> otherwise = isOfType ? ofType : ofMethod;
        if (otherwise.isEmpty()) {
            int modifiers = candidate.method().getModifiers();
            boolean isOutOfSight = Modifier.isPrivate(modifiers) || Modifier.isProtected(modifiers);
            if (ofType.isPresent()
                    && isOutOfSight
                    && candidate.isCalledByAnnotation()
                    && !candidate.isToldOfRevocation()) {
                faults.add(new StartupFault(
                        candidate.description()
                                + " would run on every node: @LeaderOnly on its class covers only methods that are public"
                                + " or visible in the package",
                        "Make the method public. If it must run on every node, move it to another class."));
            }
            return;
        }
        String name = nameOf(candidate, isOfType);
        if (name.isEmpty() && candidate.listensOnlyTo(LeaderRevokedEvent.class)) {
            faults.add(new StartupFault(
                    "@LeaderOnly method " + candidate.description()
                            + " would never run: it is notified when this node no longer leads",
                    "Replace both annotations with @OnLeaderRevoked."));
        }
        Otherwise resolved = resolve(candidate, otherwise.get(), ofMethod.isPresent());
        Refusal.of(candidate, resolved)
                .or(() -> otherwise.get() == Otherwise.AUTO ? Refusal.unnoticed(candidate) : Optional.empty())
                .ifPresent(faults::add);
        methods.put(
                candidate.method(),
                new LeaderOnlyMethod(
                        name,
                        resolved,
                        candidate.isBegunByNode(),
                        candidate.isScheduled(),
                        candidate.takesTurns(),
                        candidate.execution()));
    }

    private void addExclusive(CandidateMethod candidate) {
        MergedAnnotation<Exclusive> annotation = candidate.annotations().get(Exclusive.class);
        if (!annotation.isPresent() || exclusive.put(candidate.method(), candidate) != null) {
            return;
        }
        Refusal.of(candidate, annotation.getEnum("otherwise", Exclusive.Otherwise.class))
                .ifPresent(faults::add);
        if (annotation.getString("key").isEmpty()) {
            String key =
                    "'" + candidate.owner().getName() + "." + candidate.method().getName() + "'";
            KotlinNames.warning(candidate.method(), "key", key, "its lock").ifPresent(warnings::add);
        }
    }

    private void addRunOnce(CandidateMethod candidate) {
        if (candidate.is(RunOnce.class) && runOnce.put(candidate.method(), candidate) == null) {
            RunOnceRefusal.of(candidate, methods.containsKey(candidate.method()))
                    .ifPresentOrElse(faults::add, () -> faults.addAll(RunOnceRefusal.selfCalls(candidate)));
        }
    }

    private static Otherwise resolve(CandidateMethod candidate, Otherwise otherwise, boolean stated) {
        if (otherwise == Otherwise.AUTO) {
            return candidate.automatic();
        }
        // Who calls another method of a controller is no client that could be sent elsewhere.
        boolean isHelper = !stated && candidate.isOfController() && !candidate.isMvcHandler();
        return isRouted(otherwise) && isHelper ? Otherwise.REJECT : otherwise;
    }

    private String nameOf(CandidateMethod candidate, boolean isOfType) {
        String ofType = declaredName(MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY));
        String name = isOfType ? ofType : declaredName(candidate.annotations());
        if (name.isEmpty() && !ofType.isEmpty()) {
            faults.add(Refusal.droppedName(candidate, ofType));
        }
        return name;
    }

    private static String declaredName(MergedAnnotations annotations) {
        return annotations.get(LeaderOnly.class).getValue("name", String.class).orElse("");
    }

    /** Returns the unresolved {@code name} attribute that applies to a method, or an empty string. */
    public String name(Method method) {
        LeaderOnlyMethod guarded = find(method);
        return guarded == null ? "" : guarded.name();
    }

    /** Declares the names of the methods, and returns what is wrong with them. */
    public List<StartupFault> declare(LeadershipNames resolver) {
        List<StartupFault> invalid = new ArrayList<>();
        methods.forEach((method, guarded) -> {
            if (!guarded.name().isEmpty()) {
                invalid.addAll(resolver.declare(
                        guarded.name(), "@LeaderOnly method " + new CandidateMethod(type, method).description()));
            }
        });
        return invalid;
    }

    /** Returns why methods cannot be fenced as they should. */
    public List<StartupFault> check(CallFencing fencing) {
        return Stream.of(methods.keySet(), exclusive.keySet(), runOnce.keySet())
                .flatMap(Set::stream)
                .flatMap(method ->
                        fencing.check(type, method, Execution.of(type, method) != Execution.IMMEDIATE).stream())
                .toList();
    }

    static boolean isRouted(Otherwise otherwise) {
        return otherwise == Otherwise.REDIRECT || otherwise == Otherwise.FORWARD;
    }

    private static Optional<Otherwise> declared(MergedAnnotations annotations) {
        MergedAnnotation<LeaderOnly> annotation = annotations.get(LeaderOnly.class);
        return annotation.isPresent()
                ? Optional.of(annotation.getEnum("otherwise", Otherwise.class))
                : Optional.empty();
    }

    public boolean isEmpty() {
        return methods.isEmpty() && exclusive.isEmpty() && runOnce.isEmpty();
    }

    /** The annotation that messages about the whole class name. */
    public Guard guard() {
        if (!methods.isEmpty() || isEmpty()) {
            return Guard.LEADER_ONLY;
        }
        return exclusive.isEmpty() ? Guard.RUN_ONCE : Guard.EXCLUSIVE;
    }

    public boolean has(Guard guard, Method method) {
        return switch (guard) {
            case LEADER_ONLY -> find(method) != null;
            case EXCLUSIVE -> exclusive(method) != null;
            case RUN_ONCE -> runOnce(method) != null;
        };
    }

    public @Nullable CandidateMethod runOnce(Method method) {
        return runOnce.isEmpty() ? null : runOnce.get(AopUtils.getMostSpecificMethod(method, type));
    }

    public Collection<CandidateMethod> runOnce() {
        return runOnce.values();
    }

    public @Nullable CandidateMethod exclusive(Method method) {
        return exclusive.isEmpty() ? null : exclusive.get(AopUtils.getMostSpecificMethod(method, type));
    }

    public Collection<Method> leaderOnly() {
        return methods.keySet();
    }

    public Collection<CandidateMethod> exclusive() {
        return exclusive.values();
    }

    /** What happens elsewhere to a call of this method, null if it is not leader-only. */
    public @Nullable Otherwise otherwise(Method method, @Nullable Object... arguments) {
        LeaderOnlyMethod guarded = find(method);
        return guarded == null ? null : guarded.otherwiseFor(arguments);
    }

    public boolean returnsPublishers() {
        return methods.values().stream().anyMatch(guarded -> guarded.execution().isPublisher())
                || exclusive().stream().anyMatch(method -> method.execution().isPublisher());
    }

    /** Returns null if the method is not leader-only. */
    public @Nullable LeaderOnlyMethod find(Method method) {
        return methods.isEmpty() ? null : methods.get(AopUtils.getMostSpecificMethod(method, type));
    }

    /** A method whose calls are to be routed to the leader, as a person would find it; null if there is none. */
    public @Nullable String routed() {
        return methods.entrySet().stream()
                .filter(entry -> isRouted(entry.getValue().otherwise()))
                .map(entry -> new CandidateMethod(type, entry.getKey()).description())
                .findFirst()
                .orElse(null);
    }

    public boolean hasMessageListeners() {
        return methods.keySet().stream().anyMatch(method -> new CandidateMethod(type, method).isMessageListener());
    }

    /** Returns the calls of leader-only methods that bypass the proxy, unless they come from work of the same leadership. */
    public List<StartupFault> leaderOnlySelfCalls() {
        List<StartupFault> found = new ArrayList<>();
        if (type.isInterface() || Proxy.isProxyClass(type)) {
            return found;
        }
        methods.keySet().stream()
                .collect(Collectors.groupingBy(this::name, Collectors.mapping(SelfCalls::key, Collectors.toSet())))
                .forEach((name, guarded) -> SelfCalls.of(type, guarded::contains, RunOnceRefusal.calledBySpring(type))
                        .forEach((caller, called) -> {
                            if (!isCallback(caller, name, List.of(OnLeaderElected.class, WhileLeader.class))) {
                                found.add(
                                        new StartupFault(
                                                "@LeaderOnly method " + type.getName() + "." + called
                                                        + "() is called by " + caller
                                                        + "() of its own object, which bypasses the proxy, so it would run on every node",
                                                "Call " + called
                                                        + "() through another bean, or put the same @LeaderOnly on "
                                                        + caller + "(). If that"
                                                        + " is intended, move the work to a private method, and call it from both."));
                            }
                        }));
        return found.isEmpty() ? jobSelfCalls() : found;
    }

    /** Only an elected callback cannot overlap a run. */
    private List<StartupFault> jobSelfCalls() {
        List<StartupFault> found = new ArrayList<>();
        methods.forEach((job, guarded) -> {
            if (guarded.takesTurns()) {
                SelfCalls.of(type, SelfCalls.key(job)::equals).keySet().stream()
                        .filter(caller -> !isCallback(caller, guarded.name(), List.of(OnLeaderElected.class)))
                        .forEach(caller -> found.add(new StartupFault(
                                "The job " + type.getName() + "." + job.getName() + "() is called by " + caller
                                        + "() of its own object, which bypasses the proxy, so the call could overlap a run",
                                "Call it through another bean, or use ScheduledJobs.requestRun. If it may overlap itself, write"
                                        + " @LeaderOnly(preventOverlap = false) on it.")));
            }
        });
        return found;
    }

    /** Whether a method has one of the annotations for a leadership, or listens to its election. */
    private boolean isCallback(String methodName, String leadership, List<Class<? extends Annotation>> kinds) {
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(
                        type, method -> method.getName().equals(methodName)))
                .map(method -> new CandidateMethod(type, method))
                .anyMatch(caller -> (leadership.isEmpty() && caller.listensOnlyTo(LeaderElectedEvent.class))
                        || kinds.stream()
                                .map(caller.annotations()::get)
                                .anyMatch(on ->
                                        on.isPresent() && on.getString("name").equals(leadership)));
    }

    /** What works, but hardly as it was meant. */
    public List<String> warnings() {
        return warnings;
    }

    public List<StartupFault> faults() {
        return faults;
    }
}
