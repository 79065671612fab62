package io.omnipaxos.internal.autoconfigure.diagnostics;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/** Explains a missing ShedLock provider, ahead of Spring Boot's general analysis of a missing bean. */
@Order(0)
final class LockProviderFailureAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {

    private static final String PROVIDER = "net.javacrumbs.shedlock.core.LockProvider";

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, NoSuchBeanDefinitionException cause) {
        Class<?> type = cause.getBeanType();
        if (type == null || !type.getName().equals(PROVIDER) || cause.getNumberOfBeansFound() > 0) {
            return null;
        }
        return new FailureAnalysis(
                "A bean requires ShedLock's LockProvider, for example for a LockingTaskExecutor, but there is none."
                        + " OmniPaxos auto-configures one only with @EnableSchedulerLock. " + rootFailure.getMessage(),
                "Declare new OmniPaxosLockProvider(fencedLocks) as a bean, or keep @EnableSchedulerLock. If running"
                        + " nodes use another provider, change it in the steps of docs/guide/migration.md,"
                        + " because providers do not see each other's locks.",
                cause);
    }
}
