package io.omnipaxos.internal.jobs.runtime;

import java.util.function.IntPredicate;

/** Makes keys fit for the log and for records. */
public final class KeyText {

    private KeyText() {}

    /** Escapes the characters that could break a line of the log or hide a part of it. */
    public static String printable(String text) {
        return escape(text, character -> switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> true;
            default -> false;
        });
    }

    /** Escapes unpaired surrogates, which no encoding can store. */
    public static String wellFormed(String text) {
        return escape(text, character -> Character.getType(character) == Character.SURROGATE);
    }

    private static String escape(String text, IntPredicate needsEscape) {
        if (text.codePoints().noneMatch(needsEscape)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        text.codePoints()
                .forEach(character -> escaped.append(
                        needsEscape.test(character) ? "\\u%04X".formatted(character) : Character.toString(character)));
        return escaped.toString();
    }

    /** The result is longer than the limit if it was cut, so it is never a valid key. */
    public static String cut(String text, int limit) {
        if (text.length() <= limit) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(limit - 1)) ? limit - 1 : limit) + "...";
    }
}
