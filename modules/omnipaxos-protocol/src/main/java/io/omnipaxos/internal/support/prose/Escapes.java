package io.omnipaxos.internal.support.prose;

import java.util.function.IntPredicate;

/** Replaces characters with their Unicode escapes. */
public final class Escapes {

    private Escapes() {}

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
}
