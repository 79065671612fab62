package io.omnipaxos.transactions;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Turns logging off for a test class that injects thousands of failures. {@code -Dtests.log} selects another level. */
final class Silence implements BeforeAllCallback, AfterAllCallback {

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

    private Level former;

    @Override
    public void beforeAll(ExtensionContext context) {
        former = root.getLevel();
        root.setLevel(Level.toLevel(System.getProperty("tests.log"), Level.OFF));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        root.setLevel(former);
    }
}
