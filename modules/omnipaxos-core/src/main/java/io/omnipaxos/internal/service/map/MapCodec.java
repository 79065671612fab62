package io.omnipaxos.internal.service.map;

import io.omnipaxos.internal.protocol.cbor.CborFields;
import io.omnipaxos.internal.protocol.cbor.CborReader;
import io.omnipaxos.internal.protocol.cbor.CborWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Map commands and results as CBOR: they lie in the log, so that later releases must read what is written here. */
public final class MapCodec {

    private static final byte[] COMMAND_PREFIX =
            new CborWriter().map().text("kind", MapCommand.KIND).toByteArray();

    private MapCodec() {}

    /** Whether the bytes are a valid map command. Other commands are rejected by their first bytes. */
    static boolean isCommand(byte[] payload) {
        try {
            return Arrays.mismatch(payload, COMMAND_PREFIX) == COMMAND_PREFIX.length
                    && command(payload).isPresent();
        } catch (RuntimeException malformed) {
            return false;
        }
    }

    public static byte[] encode(MapCommand command) {
        CborWriter out = new CborWriter()
                .map()
                .text("kind", MapCommand.KIND)
                .text("map", command.map())
                .text("operation", command.operation().name())
                .text("key", command.key());
        write(out, "expected", command.expected());
        write(out, "value", command.value());
        write(out, "maxEntries", command.maxEntries());
        write(out, "maxBytes", command.maxBytes());
        return out.end().toByteArray();
    }

    public static byte[] encode(MapResult result) {
        CborWriter out = new CborWriter().map().text("outcome", result.outcome().name());
        byte[] previous = result.previous();
        return (previous == null ? out.nothing("previous") : out.bytes("previous", previous))
                .end()
                .toByteArray();
    }

    private static void write(CborWriter out, String name, byte @Nullable [] value) {
        if (value != null) {
            out.bytes(name, value);
        }
    }

    private static void write(CborWriter out, String name, @Nullable Number value) {
        if (value != null) {
            out.number(name, value.longValue());
        }
    }

    /**
     * Reads a command of the log.
     *
     * @return empty if it is not for a map
     * @throws RuntimeException if it cannot be understood
     */
    public static Optional<MapCommand> command(byte[] payload) {
        return CborReader.read(payload, Integer.MAX_VALUE, in -> {
            if (in.isMap()) {
                return in.map(MapCodec::command);
            }
            in.skip();
            return Optional.empty();
        });
    }

    private static Optional<MapCommand> command(CborFields in) {
        return MapCommand.KIND.equals(in.orNull("kind", MapCodec::textOrSkip))
                ? Optional.of(new MapCommand(
                        MapCommand.KIND,
                        in.text("map"),
                        MapOperation.valueOf(in.text("operation")),
                        in.text("key"),
                        in.orNull("expected", MapCodec::bytes),
                        in.orNull("value", MapCodec::bytes),
                        in.orNull("maxEntries", number -> Math.toIntExact(number.number())),
                        in.orNull("maxBytes", CborReader::number)))
                : Optional.empty();
    }

    private static @Nullable String textOrSkip(CborReader in) {
        if (in.isText()) {
            return in.text();
        }
        in.skip();
        return null;
    }

    /** In older logs values are text. */
    private static byte[] bytes(CborReader in) {
        return in.isText() ? in.text().getBytes(StandardCharsets.UTF_8) : in.bytes();
    }

    public static MapResult result(byte[] bytes) {
        return CborReader.read(
                bytes,
                Integer.MAX_VALUE,
                in -> in.map(fields -> new MapResult(
                        MapResult.Outcome.valueOf(fields.text("outcome")),
                        fields.orNull("previous", CborReader::bytes))));
    }
}
