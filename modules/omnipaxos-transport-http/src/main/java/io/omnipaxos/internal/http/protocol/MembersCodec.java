package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.internal.protocol.cbor.CborWriter;
import io.omnipaxos.internal.protocol.wire.EntryDecoder;
import io.omnipaxos.internal.protocol.wire.EntryEncoder;

/** The question of a joining node for the members, and its answer, as CBOR. Safe for use by any thread. */
public final class MembersCodec {

    private final int maxBytes;

    public MembersCodec(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Asks who the members are.
     *
     * @param cluster of which the sender is to become a member
     * @param from the sender's pid
     */
    public record Question(String cluster, long from) {}

    /**
     * Tells who the members are.
     *
     * @param cluster of the sender
     * @param from the sender's pid
     * @param configuration in force as far as the sender knows, with the addresses that it knows
     */
    public record Answer(String cluster, long from, ClusterConfiguration configuration) {}

    public byte[] encode(Question question) {
        return new CborWriter()
                .map()
                .text("cluster", question.cluster())
                .number("from", question.from())
                .end()
                .toByteArray();
    }

    public byte[] encode(Answer answer) {
        CborWriter out =
                new CborWriter().map().text("cluster", answer.cluster()).number("from", answer.from());
        return EntryEncoder.configuration(out, "configuration", answer.configuration())
                .end()
                .toByteArray();
    }

    /**
     * Reads a question.
     *
     * @throws MalformedBodyException whatever is wrong with the body
     */
    public Question decodeQuestion(byte[] body) throws MalformedBodyException {
        return MessageCodec.read(
                body,
                maxBytes,
                in -> new Question(in.text("cluster"), in.number("from")),
                "the body is not a membership request");
    }

    /**
     * Reads an answer.
     *
     * @throws MalformedBodyException whatever is wrong with the body
     */
    public Answer decodeAnswer(byte[] body) throws MalformedBodyException {
        return MessageCodec.read(
                body,
                maxBytes,
                in -> new Answer(
                        in.text("cluster"), in.number("from"), in.map("configuration", EntryDecoder::configuration)),
                "the body is not a membership response");
    }
}
