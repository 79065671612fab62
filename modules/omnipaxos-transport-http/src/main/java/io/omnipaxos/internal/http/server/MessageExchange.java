package io.omnipaxos.internal.http.server;

import io.omnipaxos.internal.http.authentication.SenderSessions;
import io.omnipaxos.internal.http.protocol.Batch;
import io.omnipaxos.internal.http.protocol.MalformedBodyException;
import io.omnipaxos.internal.http.protocol.MessageCodec;
import io.omnipaxos.internal.http.protocol.RequestIdentity;
import io.omnipaxos.message.Envelope;
import java.util.List;

/**
 * Hands over the messages of peers, and answers with what waits here for each.
 *
 * @param sessions of the nodes that send messages
 * @param boot names this start of the transport
 */
record MessageExchange(
        SenderChecks checks, MessageCodec codec, SenderSessions sessions, String boot, PeerEndpoint.Inbound inbound) {

    /**
     * Answers a request whose sender is proven.
     *
     * @return the body of the answer
     */
    byte[] answer(RequestIdentity identity, byte[] body) throws RefusedException, MalformedBodyException {
        Batch batch = read(identity, body);
        List<Envelope> waiting = inbound.exchange(batch, identity.lane(), identity.advertisedUrl());
        return codec.encode(new Batch(batch.clusterId(), batch.to(), batch.from(), boot, waiting));
    }

    /** Checks everything and hands nothing over. */
    private Batch read(RequestIdentity identity, byte[] body) throws RefusedException, MalformedBodyException {
        long pid = checks.settings().pid();
        if (identity.receiver() != pid) {
            throw new RefusedException(
                    409,
                    "Conflict",
                    "this is node " + pid + ", not " + identity.receiver() + "; compare pid and peers");
        }
        checks.checkNew(identity, sessions);
        Batch batch = codec.decode(body);
        checks.checkSender(identity, batch.clusterId(), batch.from());
        if (batch.to() != identity.receiver()) {
            throw SenderChecks.otherThanTheHeaders();
        }
        return batch;
    }
}
