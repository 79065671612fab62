package io.omnipaxos.internal.autoconfigure.diagnostics;

import org.jspecify.annotations.NullMarked;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Rejects an unsupported JVM before it fails to load another class of the library. This class alone is compiled for the oldest Java that
 * Spring Boot supports, and it is the first initializer in {@code spring.factories}.
 */
@NullMarked
final class JavaVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final int REQUIRED = 25;

    /** Checks here, because Spring Boot creates all initializers before it calls one. */
    JavaVersionCheck() {
        check(Runtime.version().feature());
    }

    static void check(int version) {
        if (version < REQUIRED) {
            throw new IllegalStateException("OmniPaxos requires Java " + REQUIRED
                    + " or later, but this application runs on Java " + version + ".");
        }
    }

    @Override
    public void initialize(ConfigurableApplicationContext context) {}
}
