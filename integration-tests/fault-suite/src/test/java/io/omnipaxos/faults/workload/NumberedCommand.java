package io.omnipaxos.faults.workload;

import java.nio.charset.StandardCharsets;

/**
 * A command of {@link Appends}.
 *
 * @param writer the source of the events of the process that appends it
 */
public record NumberedCommand(String writer, int number) {

    private static final int BYTES = 112;

    public static NumberedCommand decode(byte[] payload) {
        String[] words = new String(payload, StandardCharsets.US_ASCII).split(" ");
        return new NumberedCommand(words[0], Integer.parseInt(words[1]));
    }

    byte[] encode() {
        String text = writer + " " + number;
        return (text + " ".repeat(BYTES - text.length())).getBytes(StandardCharsets.US_ASCII);
    }
}
