package io.omnipaxos.internal.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class FallbackHostLookupTest {

    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().equals(Level.WARN)
                    && event.getFormattedMessage().contains("slow.test")) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    @Test
    void aSlowLookupWarnsOnlyOnceItHasFailed() throws Exception {
        Semaphore response = new Semaphore(0);
        FallbackHostLookup lookup = new FallbackHostLookup(
                1,
                host -> {
                    response.acquireUninterruptibly();
                    throw new UnknownHostException(host);
                },
                Duration.ZERO);
        lookup.connected("slow.test", InetAddress.getLoopbackAddress());
        Logger logger = (Logger) LoggerFactory.getLogger(FallbackHostLookup.class);
        appender.start();
        logger.addAppender(appender);
        try {
            assertThat(lookup.resolve("slow.test")).containsExactly(InetAddress.getLoopbackAddress());
            assertThat(warnings).isEmpty();

            response.release();

            assertThat(warnings.take()).contains("cannot resolve slow.test", "UnknownHostException");
        } finally {
            logger.detachAppender(appender);
        }
    }
}
