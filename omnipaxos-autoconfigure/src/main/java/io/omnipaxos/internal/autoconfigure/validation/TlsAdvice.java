package io.omnipaxos.internal.autoconfigure.validation;

/** The advice that the checks of the properties and of the connection details share. */
public final class TlsAdvice {

    public static final String WITHOUT_ENCRYPTION =
            "Only if the messages need no encryption, replace the bundle with omnipaxos.transport.shared-secret on all nodes";

    private TlsAdvice() {}
}
