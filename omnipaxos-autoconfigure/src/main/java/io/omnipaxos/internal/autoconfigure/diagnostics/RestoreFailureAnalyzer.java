package io.omnipaxos.internal.autoconfigure.diagnostics;

import io.omnipaxos.backup.RestoreException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports why a restore or quorum recovery was refused. */
final class RestoreFailureAnalyzer extends AbstractFailureAnalyzer<RestoreException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, RestoreException cause) {
        return new FailureAnalysis(
                "The cluster cannot be created or recovered, and the storage is unchanged. " + cause.description(),
                cause.action(),
                cause);
    }
}
