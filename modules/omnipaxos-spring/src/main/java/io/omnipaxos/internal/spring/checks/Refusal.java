package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.async.Execution;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly.Otherwise;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.StartupFault;
import java.util.Optional;
import org.springframework.context.annotation.Bean;
import org.springframework.core.KotlinDetector;

/** What cannot work about a guarded method, in words: the first fault of each method. */
public final class Refusal {

    private static final String OPEN_IN_KOTLIN =
            "Declare the class and its annotated functions open, or apply the kotlin-spring compiler plugin and annotate the class with @Component";

    private final Guard guard;
    private final CandidateMethod candidate;

    private Refusal(Guard guard, CandidateMethod candidate) {
        this.guard = guard;
        this.candidate = candidate;
    }

    public static Optional<StartupFault> of(CandidateMethod candidate, Otherwise otherwise) {
        Refusal refusal = new Refusal(Guard.LEADER_ONLY, candidate);
        return refusal.unguardable().or(() -> refusal.unanswerable(otherwise));
    }

    public static Optional<StartupFault> of(CandidateMethod candidate, Exclusive.Otherwise otherwise) {
        Refusal refusal = new Refusal(Guard.EXCLUSIVE, candidate);
        return refusal.unguardable()
                .or(() -> otherwise == Exclusive.Otherwise.SKIP ? refusal.unskippable() : Optional.empty());
    }

    static Optional<StartupFault> unreachable(Guard guard, CandidateMethod candidate) {
        return new Refusal(guard, candidate).unreachable();
    }

    private Optional<StartupFault> unguardable() {
        return unreachable().or(this::meaningless).or(this::missingLibrary).or(this::unfinished);
    }

    static StartupFault finalClass(Guard guard, Class<?> type) {
        return new StartupFault(
                guard.annotation + " is on the final class " + type.getName() + ", which cannot be proxied",
                (KotlinDetector.isKotlinType(type) ? OPEN_IN_KOTLIN : "Make the class non-final")
                        + ", or hand the work to " + guard.alternative + ".");
    }

    /** Each node of a rolling update starts as a follower. */
    public static StartupFault atStartup(String method) {
        return new StartupFault(
                "@LeaderOnly method " + method
                        + " runs only at startup, so a rolling update would skip it on every node",
                "Replace @LeaderOnly with @RunOnce, and put the application's version into its id, or with @OnLeaderElected for work that"
                        + " each new leader may repeat. If the work may be skipped, write @LeaderOnly(otherwise = SKIP).");
    }

    static StartupFault droppedName(CandidateMethod candidate, String ofClass) {
        return new StartupFault(
                "@LeaderOnly method " + candidate.description() + " has no name, but its class has the name \""
                        + ofClass
                        + "\": it would run on the cluster's leader, while another node runs the other methods",
                "Repeat the name on the method, or move the method to another class.");
    }

    public static StartupFault circularReference(Guard guard, String beanName, Class<?> type) {
        return new StartupFault(
                "The bean '" + beanName + "' of " + type.getName()
                        + " has " + guard.annotation
                        + " methods and is part of a circular reference, so a bean would get it"
                        + " without its guard",
                "Put @Lazy on the injection point, or remove the circular reference.");
    }

    /** What a proxy does not get to see. */
    private Optional<StartupFault> unreachable() {
        if (candidate.isHidden()) {
            return fault(
                    "is package-private in "
                            + candidate.method().getDeclaringClass().getPackageName()
                            + ", and its bean is in another package: no proxy can guard it",
                    "Make it protected or public.");
        }
        String which = candidate.isStatic()
                ? "static"
                : candidate.isPrivate() ? "private" : candidate.isFinal() ? "final" : null;
        return which == null
                ? Optional.empty()
                : fault(
                        "is " + which + ": no proxy can guard it",
                        candidate.isOnlyInherited()
                                ? "Put @LeaderOnly on the methods that need it, not on their class."
                                : (which.equals("final") && candidate.isKotlin()
                                                ? OPEN_IN_KOTLIN
                                                : "Make it non-" + which)
                                        + ", or hand the work to " + guard.alternative + ".");
    }

    private Optional<StartupFault> meaningless() {
        if (candidate.is(Bean.class)) {
            return fault(
                    "is a @Bean method: it would guard the creation of the bean"
                            + (guard == Guard.LEADER_ONLY ? ", on a node that cannot lead yet" : ""),
                    "Put " + guard.annotation + " on the methods of the bean instead.");
        }
        if (guard == Guard.LEADER_ONLY && candidate.is(OnLeaderRevoked.class)) {
            return fault(
                    "is an @OnLeaderRevoked callback: it would never run, as this node no longer leads",
                    "Remove @LeaderOnly from it.");
        }
        return Optional.empty();
    }

    /** Calls whose refusal nobody would notice, unless the application has stated what it wants. */
    static Optional<StartupFault> unnoticed(CandidateMethod candidate) {
        if (candidate.listensOnlyToStartup() || candidate.isRunner()) {
            return Optional.of(atStartup(candidate.description()));
        }
        return candidate.isDetachedListener()
                ? new Refusal(Guard.LEADER_ONLY, candidate)
                        .fault(
                                "listens after the commit or asynchronously, so an event on a follower would be lost behind a success",
                                "Remove @LeaderOnly, or store the task in a table that a leader-only job reads. If only leader-only work"
                                        + " publishes the event, write @LeaderOnly(otherwise = REJECT).")
                : Optional.empty();
    }

    private Optional<StartupFault> missingLibrary() {
        return candidate.execution().missingLibrary(guard.annotation + " method " + candidate.description());
    }

    /** Results that come after the guard is gone. */
    private Optional<StartupFault> unfinished() {
        Optional<String> unfinished = UnfinishedResult.of(candidate.type(), candidate.method());
        if (unfinished.isPresent()) {
            return fault(
                    "returns " + unfinished.get() + ", so the work continues after the guard has ended",
                    candidate.execution() == Execution.SUSPENDING
                            ? "Await the work within the function. To return a Flow, Flux or Mono, remove the modifier suspend."
                            : "Return a CompletableFuture, Mono, Flux or Flow of plain values, which counts as running until it completes,"
                                    + " or guard the work itself.");
        }
        return Optional.empty();
    }

    /** Results that the caller of a leader-only method would not get. */
    private Optional<StartupFault> unanswerable(Otherwise otherwise) {
        if (GuardedMethods.isRouted(otherwise)) {
            return unroutable(otherwise);
        }
        if (otherwise == Otherwise.AUTO && candidate.isBlindListener()) {
            return fault(
                    "listens to events that every node raises and to others that one node publishes: the calls"
                            + " that may be skipped cannot be determined",
                    "Take the event as a parameter, or state @LeaderOnly(otherwise = SKIP) or REJECT.");
        }
        return otherwise == Otherwise.SKIP ? unskippable() : Optional.empty();
    }

    private Optional<StartupFault> unroutable(Otherwise otherwise) {
        if (candidate.isOfController() && candidate.isMvcHandler()) {
            return Optional.empty();
        }
        String which = "is to " + (otherwise == Otherwise.FORWARD ? "forward" : "redirect")
                + " requests, but is not a handler method of a Spring MVC controller: ";
        return candidate.isMvcHandler()
                ? fault(
                        which + "its class has no @Controller",
                        "Move it to a @RestController or @Controller, or use @LeaderOnly(otherwise = REJECT).")
                : fault(
                        which + "there is no request",
                        "Put " + otherwise + " on the handler method, and here use @LeaderOnly(otherwise = REJECT).");
    }

    private Optional<StartupFault> unskippable() {
        if (candidate.isMvcHandler()) {
            return fault(
                    "handles requests and is to be skipped: the client would get an empty success for work not done",
                    "Use " + guard.annotation + "(otherwise = REJECT), which returns "
                            + (guard == Guard.LEADER_ONLY ? "503 with the leader's address." : "409."));
        }
        if (candidate.isMessageListener()) {
            return fault(
                    "listens to messages and is to be skipped: a message would be acknowledged and lost",
                    "State " + guard.annotation + "(otherwise = REJECT), so that the message is delivered again"
                            + (guard == Guard.LEADER_ONLY
                                    ? ", or start and stop the listener's container in @OnLeaderElected and @OnLeaderRevoked."
                                    : "."));
        }
        return candidate.isSkippable() || (guard == Guard.EXCLUSIVE && candidate.returnsOptional())
                ? Optional.empty()
                : fault(
                        "returns a value and is to be skipped: there is no value to return",
                        "Make it void, or use " + guard.annotation + "(otherwise = REJECT).");
    }

    private Optional<StartupFault> fault(String what, String action) {
        return Optional.of(
                new StartupFault(guard.annotation + " method " + candidate.description() + " " + what, action));
    }
}
