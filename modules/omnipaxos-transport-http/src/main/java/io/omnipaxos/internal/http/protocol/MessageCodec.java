package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.internal.protocol.cbor.CborException;
import io.omnipaxos.internal.protocol.cbor.CborFields;
import io.omnipaxos.internal.protocol.cbor.CborReader;
import io.omnipaxos.internal.protocol.cbor.CborWriter;
import io.omnipaxos.internal.protocol.wire.MessageReader;
import io.omnipaxos.internal.protocol.wire.MessageWriter;
import io.omnipaxos.internal.protocol.wire.UnknownKindException;
import io.omnipaxos.message.Envelope;
import io.omnipaxos.message.Message;
import io.omnipaxos.node.ElectionAlgorithm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Batches of messages as CBOR.
 *
 * <p>Each message is a byte string of its own inside the batch. So a message of a kind that this version does not know
 * costs only itself, not the messages beside it, while a rolling upgrade runs. Safe for use by any thread.
 */
public final class MessageCodec {

    public static final String CONTENT_TYPE = "application/cbor";

    private static final int MAX_TEXT_BYTES = 1024;

    private final int maxBytes;
    private final ElectionAlgorithm election;
    private final LongAdder unknown = new LongAdder();

    /**
     * Makes a codec.
     *
     * @param maxBytes the largest body that is decoded, in bytes
     */
    public MessageCodec(int maxBytes) {
        this(maxBytes, ElectionAlgorithm.BALLOT);
    }

    /**
     * Makes a codec.
     *
     * @param maxBytes the largest body that is decoded, in bytes
     * @param election of this node; a batch names it unless it is Ballot Leader Election
     */
    public MessageCodec(int maxBytes, ElectionAlgorithm election) {
        this.maxBytes = maxBytes;
        this.election = election;
    }

    public byte[] encode(Batch batch) {
        CborWriter out = writerFor(batch.envelopes(), MessageSize::of)
                .text("cluster", batch.clusterId())
                .number("from", batch.from())
                .number("to", batch.to())
                .text("boot", batch.boot());
        if (election != ElectionAlgorithm.BALLOT) {
            out.text("election", election.title());
        }
        return write(out, Names.OF_BATCH, batch.envelopes());
    }

    /** Only the messages of a batch, where both ends know the rest: a few bytes around each. */
    public byte[] encodeMessages(List<Envelope> envelopes) {
        return write(writerFor(envelopes, MessageSize::packed), Names.SHORT, envelopes);
    }

    private CborWriter writerFor(List<Envelope> envelopes, ToLongFunction<Message> size) {
        long expected = MessageSize.BATCH;
        for (Envelope envelope : envelopes) {
            expected += size.applyAsLong(envelope.message());
        }
        return new CborWriter((int) Math.min(expected, maxBytes)).map();
    }

    private static byte[] write(CborWriter out, Names names, List<Envelope> envelopes) {
        out.name(names.messages).list(envelopes.size());
        for (Envelope envelope : envelopes) {
            out.map()
                    .number(names.configuration, envelope.configurationId())
                    .bytes(names.body, () -> names.writer.accept(out, envelope.message()));
            if (envelope.origin() != 0) {
                out.number(names.origin, envelope.origin());
            }
            out.end();
        }
        return out.end().toByteArray();
    }

    /**
     * Reads a batch. Messages of unknown kinds are left out and counted.
     *
     * @throws OtherElectionException if the sender elects its leader in another way
     * @throws MalformedBodyException whatever is wrong with the body
     */
    public Batch decode(byte[] body) throws MalformedBodyException {
        WireBatch wire = read(body, maxBytes, this::batch, "the body is not a batch of messages");
        if (!isOurs(wire.election())) {
            throw new OtherElectionException(election);
        }
        return filled(new Batch(wire.cluster(), wire.from(), wire.to(), wire.boot(), List.of()), wire.messages());
    }

    /**
     * Reads the messages of a batch. Those of unknown kinds are left out and counted.
     *
     * @param frame the rest of the batch
     * @throws MalformedBodyException whatever is wrong with the body
     */
    public Batch decodeMessages(byte[] body, Batch frame) throws MalformedBodyException {
        List<WireMessage> messages =
                read(body, maxBytes, in -> messages(in, Names.SHORT), "the body is not a list of messages");
        return filled(frame, messages);
    }

    private static Batch filled(Batch frame, List<WireMessage> messages) {
        List<Envelope> envelopes = new ArrayList<>(messages.size());
        for (WireMessage message : messages) {
            message.ifKnown()
                    .map(known -> new Envelope(
                            frame.clusterId(),
                            message.configuration(),
                            frame.from(),
                            frame.to(),
                            known,
                            message.origin()))
                    .ifPresent(envelopes::add);
        }
        return new Batch(frame.clusterId(), frame.from(), frame.to(), frame.boot(), envelopes);
    }

    private boolean isOurs(@Nullable String theirs) {
        return election.title().equals(theirs == null ? ElectionAlgorithm.BALLOT.title() : theirs);
    }

    /** How many messages of unknown kinds were left out so far. */
    public long unknownMessages() {
        return unknown.sum();
    }

    private WireBatch batch(CborFields in) {
        String cluster = in.text("cluster");
        long from = in.number("from");
        long to = in.number("to");
        String boot = in.text("boot");
        String theirs = in.orNull("election", CborReader::text);
        List<WireMessage> messages = isOurs(theirs) ? messages(in, Names.OF_BATCH) : List.of();
        return new WireBatch(cluster, from, to, boot, theirs, messages);
    }

    private List<WireMessage> messages(CborFields in, Names names) {
        return in.list(names.messages, message -> message.map(fields -> message(fields, names)));
    }

    private WireMessage message(CborFields in, Names names) {
        long configuration = in.number(names.configuration);
        try {
            return new WireMessage(
                    configuration, Optional.of(in.embedded(names.body, MessageReader::read)), in.number(names.origin));
        } catch (UnknownKindException newerThanThisVersion) {
            unknown.increment();
            return new WireMessage(configuration, Optional.empty(), 0);
        }
    }

    /**
     * Reads a body that is one map.
     *
     * @param value made of its fields
     * @param what is said of a body that is something else
     */
    static <T> T read(byte[] body, int maxBytes, Function<CborFields, T> value, String what)
            throws MalformedBodyException {
        if (body.length > maxBytes) {
            throw new MalformedBodyException("the body is longer than " + maxBytes + " bytes");
        }
        try {
            return CborReader.read(body, MAX_TEXT_BYTES, in -> in.map(value));
        } catch (RuntimeException malformed) {
            throw malformed(what, malformed);
        }
    }

    /** Says where, and nothing that came from the body: the reason goes back to whoever sent it. */
    private static MalformedBodyException malformed(String what, RuntimeException cause) {
        return new MalformedBodyException(
                cause instanceof CborException cbor ? what + ", at byte " + cbor.position() : what);
    }

    /** What the fields around the messages are called, and how these are written. */
    private record Names(
            String messages, String configuration, String body, String origin, BiConsumer<CborWriter, Message> writer) {

        static final Names OF_BATCH = new Names("messages", "configuration", "body", "origin", MessageWriter::write);
        static final Names SHORT = new Names("m", "c", "b", "o", MessageWriter::writePacked);
    }

    private record WireBatch(
            String cluster,
            long from,
            long to,
            String boot,
            @Nullable String election,
            List<WireMessage> messages) {}

    private record WireMessage(long configuration, Optional<Message> ifKnown, long origin) {}
}
