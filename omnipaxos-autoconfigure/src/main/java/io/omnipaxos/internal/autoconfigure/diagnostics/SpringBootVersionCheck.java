package io.omnipaxos.internal.autoconfigure.diagnostics;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Rejects an unsupported Spring Boot version before a missing class or method does. */
final class SpringBootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        check(SpringBootVersion.getVersion());
    }

    static void check(String version) {
        if (!version.startsWith("4.") || version.startsWith("4.0.")) {
            throw new IllegalStateException(
                    "OmniPaxos requires Spring Boot 4.1 or a later 4.x, but this application uses " + version + ".");
        }
    }
}
