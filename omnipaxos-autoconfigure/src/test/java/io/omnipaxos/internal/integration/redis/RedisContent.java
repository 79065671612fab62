package io.omnipaxos.internal.integration.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.data.redis.connection.DataType;
import org.springframework.data.redis.connection.RedisConnection;

/** The keys of a server as lines of text: kind, name, and values in hexadecimal digits. Leaves out when they expire. */
public final class RedisContent {

    private static final HexFormat HEX = HexFormat.of();

    private RedisContent() {}

    /** All keys that begin so, in their order. */
    public static List<String> read(TestRedis server, String prefix) {
        return server.ask(connection -> connection.keyCommands().keys((prefix + "*").getBytes(UTF_8)).stream()
                .map(key -> read(connection, key))
                .sorted()
                .toList());
    }

    private static String read(RedisConnection connection, byte[] key) {
        DataType type = connection.keyCommands().type(key);
        List<byte[]> values = new ArrayList<>();
        switch (type) {
            case STRING -> values.add(connection.stringCommands().get(key));
            case LIST -> values.addAll(connection.listCommands().lRange(key, 0, -1));
            case HASH -> {
                Map<String, byte[]> fields = new TreeMap<>();
                connection
                        .hashCommands()
                        .hGetAll(key)
                        .forEach((field, value) -> fields.put(HEX.formatHex(field), value));
                fields.forEach((field, value) -> values.addAll(List.of(HEX.parseHex(field), value)));
            }
            default -> throw new IllegalArgumentException("a key of the type " + type);
        }
        StringBuilder line = new StringBuilder(type.code() + " " + new String(key, UTF_8));
        // A value may be empty.
        values.forEach(value -> line.append(" x").append(HEX.formatHex(value)));
        return line.toString();
    }

    /** Writes such lines to a server. */
    public static void write(TestRedis server, List<String> lines) {
        server.ask(connection -> {
            lines.forEach(line -> write(connection, line.split(" ")));
            return lines;
        });
    }

    private static void write(RedisConnection connection, String[] words) {
        byte[] key = words[1].getBytes(UTF_8);
        for (int i = 2; i < words.length; i++) {
            byte[] value = HEX.parseHex(words[i].substring(1));
            switch (words[0]) {
                case "string" -> connection.stringCommands().set(key, value);
                case "list" -> connection.listCommands().rPush(key, value);
                case "hash" -> {
                    i++;
                    connection.hashCommands().hSet(key, value, HEX.parseHex(words[i].substring(1)));
                }
                default -> throw new IllegalArgumentException("a key of the type " + words[0]);
            }
        }
    }
}
