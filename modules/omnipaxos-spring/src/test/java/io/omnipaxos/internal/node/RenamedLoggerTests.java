package io.omnipaxos.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.test.util.ReflectionTestUtils;

class RenamedLoggerTests {

    @ParameterizedTest
    @CsvSource({",, original", "OFF,, original", ", OFF, other", ", TRACE, other", "TRACE, OFF, original"})
    void aLevelAppliesUnderEitherName(String ofOriginal, String ofOther, String expected) {
        String prefix = "io.omnipaxos." + UUID.randomUUID() + ".";
        ((Logger) LoggerFactory.getLogger(prefix + "original")).setLevel(Level.toLevel(ofOriginal, null));
        ((Logger) LoggerFactory.getLogger(prefix + "other")).setLevel(Level.toLevel(ofOther, null));

        assertThat(RenamedLogger.of(prefix + "original", prefix + "other").getName())
                .isEqualTo(prefix + expected);
    }

    @ParameterizedTest
    @CsvSource({
        "io.omnipaxos.internal.node.Failback, LOG, io.omnipaxos.internal.failback.Failback",
        "io.omnipaxos.internal.lifecycle.Member, LOGGER, io.omnipaxos.spring.lifecycle.LifecycleGroup"
    })
    void aClassThatHasMovedLogsUnderItsOriginalName(Class<?> type, String field, String name) {
        assertThat(((Logger) ReflectionTestUtils.getField(type, field)).getName())
                .isEqualTo(name);
    }
}
