package io.omnipaxos.internal.spring.guard;

import io.omnipaxos.internal.spring.checks.Guard;
import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ClassFilter;
import org.springframework.aop.support.StaticMethodMatcherPointcut;

/**
 * Where a guard is. Those of one guard are equal, as the rules depend on the class alone: proxy classes are kept by what their
 * pointcut is equal to, and many contexts in one process need each only once.
 */
final class GuardPointcut extends StaticMethodMatcherPointcut {

    private final LeaderOnlyRules rules;
    private final Guard guard;

    GuardPointcut(LeaderOnlyRules rules, Guard guard) {
        this.guard = guard;
        this.rules = rules;
        setClassFilter(new Candidates(rules));
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
        return rules.of(targetClass).has(guard, method);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GuardPointcut pointcut && pointcut.guard == guard;
    }

    @Override
    public int hashCode() {
        return guard.hashCode();
    }

    @Override
    public String toString() {
        return GuardPointcut.class.getName() + " of " + guard.annotation;
    }

    private static final class Candidates implements ClassFilter {

        private final LeaderOnlyRules rules;

        private Candidates(LeaderOnlyRules rules) {
            this.rules = rules;
        }

        @Override
        public boolean matches(Class<?> type) {
            return LeaderOnlyRules.isCandidate(type) && !rules.of(type).isEmpty();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Candidates;
        }

        @Override
        public int hashCode() {
            return Candidates.class.hashCode();
        }

        @Override
        public String toString() {
            return Candidates.class.getName();
        }
    }
}
