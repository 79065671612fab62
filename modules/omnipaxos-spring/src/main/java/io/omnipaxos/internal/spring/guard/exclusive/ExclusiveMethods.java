package io.omnipaxos.internal.spring.guard.exclusive;

import io.omnipaxos.internal.spring.checks.CandidateMethod;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInvocation;

/** The exclusive methods of one context, each resolved and parsed once. Thread-safe. */
public final class ExclusiveMethods {

    private final LeaderOnlyRules rules;
    private final UnaryOperator<String> placeholders;
    private final Map<CandidateMethod, ExclusiveMethod> resolved = new ConcurrentHashMap<>();

    public ExclusiveMethods(LeaderOnlyRules rules, UnaryOperator<String> placeholders) {
        this.rules = rules;
        this.placeholders = placeholders;
    }

    /** Resolves the methods of a class, and returns what is wrong with their attributes. */
    public List<StartupFault> faults(Class<?> type) {
        List<StartupFault> faults = new ArrayList<>();
        for (CandidateMethod candidate : rules.of(type).exclusive()) {
            try {
                ExclusiveMethod _ = of(candidate);
            } catch (OmniPaxosStartupException invalid) {
                faults.addAll(invalid.faults());
            }
        }
        return faults;
    }

    public boolean isEmpty() {
        return resolved.isEmpty();
    }

    public ExclusiveMethod of(MethodInvocation invocation) {
        return of(Objects.requireNonNull(rules.of(invocation).exclusive(invocation.getMethod())));
    }

    private ExclusiveMethod of(CandidateMethod candidate) {
        return resolved.computeIfAbsent(candidate, added -> new ExclusiveMethod(added, placeholders));
    }
}
