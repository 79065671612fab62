package io.omnipaxos.internal.operations.actuate;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Keeps a component from being found where an application scans these packages as well: only a {@code @Bean} method can make
 * it, and those are not asked about the class of what they make.
 */
public final class MadeByConfiguration implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return false;
    }
}
