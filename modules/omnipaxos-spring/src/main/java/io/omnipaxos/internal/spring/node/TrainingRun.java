package io.omnipaxos.internal.spring.node;

import org.springframework.core.SpringProperties;

/** A process that prepares an image or an archive, and must not start a node. */
public final class TrainingRun {

    private TrainingRun() {}

    /** A process that is restored from a checkpoint still returns true. */
    public static boolean isActive() {
        return SpringProperties.getFlag("spring.aot.processing")
                || "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.checkpoint"))
                || "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
    }
}
