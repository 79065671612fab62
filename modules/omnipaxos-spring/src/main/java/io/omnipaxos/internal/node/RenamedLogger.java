package io.omnipaxos.internal.node;

import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Finds a logger that was released under two names, so that a level that an application has configured for either one applies. */
public final class RenamedLogger {

    private RenamedLogger() {}

    /** Returns the logger with the original name, unless only the other name has a level that differs from the library's. */
    public static Logger of(String original, String other) {
        return LoggerFactory.getLogger(!hasOwnLevel(original) && hasOwnLevel(other) ? other : original);
    }

    private static boolean hasOwnLevel(String name) {
        Logger logger = LoggerFactory.getLogger(name);
        Logger library = LoggerFactory.getLogger("io.omnipaxos");
        return Arrays.stream(Level.values())
                .anyMatch(level -> logger.isEnabledForLevel(level) != library.isEnabledForLevel(level));
    }
}
