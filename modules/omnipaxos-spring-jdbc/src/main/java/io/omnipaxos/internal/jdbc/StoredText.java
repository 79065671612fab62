package io.omnipaxos.internal.jdbc;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The forms in which names and keys are stored, so that the collation of a column does not matter. */
public final class StoredText {

    private StoredText() {}

    /** Returns the text in UTF-16BE. A charset would map all unpaired surrogates to the same bytes. */
    public static byte[] units(String text) {
        ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * text.length());
        bytes.asCharBuffer().put(text);
        return bytes.array();
    }

    public static byte[] hash(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(units(text));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
