package io.omnipaxos.internal.jobs.runtime;

import io.omnipaxos.internal.support.prose.Escapes;

/** Makes keys fit for the log and for records. */
public final class KeyText {

    private KeyText() {}

    /** See {@link Escapes#printable}. */
    public static String printable(String text) {
        return Escapes.printable(text);
    }

    /** See {@link Escapes#wellFormed}. */
    public static String wellFormed(String text) {
        return Escapes.wellFormed(text);
    }

    /** The result is longer than the limit if it was cut, so it is never a valid key. */
    public static String cut(String text, int limit) {
        if (text.length() <= limit) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(limit - 1)) ? limit - 1 : limit) + "...";
    }
}
