package io.omnipaxos.http;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Collects what is logged during a test. */
public final class LogCapture extends AppenderBase<ILoggingEvent> implements BeforeEachCallback, AfterEachCallback {

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final StringBuffer text = new StringBuffer();

    @Override
    public void beforeEach(ExtensionContext test) {
        start();
        root.addAppender(this);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        root.detachAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        text.append(event.getLevel() + " " + event.getFormattedMessage() + "\n");
    }

    public String text() {
        return text.toString();
    }
}
