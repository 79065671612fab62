package io.omnipaxos.internal.autoconfigure.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.storage.EntriesTooLargeException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.diagnostics.FailureAnalysis;

class StorageFailureAnalyzerTests {

    @Test
    void oversizedEntriesPointToTheMessageSizeAndNotToTheDirectory() {
        FailureAnalysis analysis = new StorageFailureAnalyzer().analyze(new EntriesTooLargeException("Too large"));

        assertThat(analysis.getAction())
                .contains("omnipaxos.transport.max-message-size")
                .doesNotContain("directory");
    }
}
