package io.omnipaxos.spring.transport;

/** The released name of {@link io.omnipaxos.http.client.PeerFailure}. */
public final class PeerFailure extends Exception {

    private static final long serialVersionUID = 1L;

    PeerFailure(io.omnipaxos.http.client.PeerFailure failure) {
        super(failure.getMessage(), failure.getCause(), false, false);
    }
}
