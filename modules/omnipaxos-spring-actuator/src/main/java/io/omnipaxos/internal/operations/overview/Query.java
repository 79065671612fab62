package io.omnipaxos.internal.operations.overview;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The parameters of a read. An empty one counts as absent. Text is never trimmed, because whitespace can be part of a key. */
record Query(Map<String, String> parameters) {

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    @Nullable
    String text(String name) {
        String value = parameters.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    String required(String name) {
        String value = text(name);
        if (value == null) {
            throw new RefusedReadException(400, "the parameter " + name + " is missing");
        }
        return value;
    }

    /** Accepts the texts that contain the parameter {@code filter}, ignoring case. */
    Predicate<String> filter() {
        String filter = text("filter");
        if (filter == null) {
            return text -> true;
        }
        String wanted = fold(filter);
        return text -> fold(text).contains(wanted);
    }

    /** Lower case alone depends on the position of a Greek sigma. */
    private static String fold(String text) {
        return text.toLowerCase(Locale.ROOT).replace('ς', 'σ');
    }

    /** Returns the choice that a parameter names, or the first one if it is absent. */
    String choice(String name, List<String> choices) {
        String value = text(name);
        return value == null
                ? choices.getFirst()
                : choices.stream()
                        .filter(value::equalsIgnoreCase)
                        .findFirst()
                        .orElseThrow(() -> new RefusedReadException(
                                400, name + " is invalid: write one of " + String.join(", ", choices)));
    }

    int number(String name, int fallback, int min, int max) {
        String value = text(name);
        if (value == null) {
            return fallback;
        }
        int number = NUMBER.matcher(value).matches() ? Integer.parseInt(value) : -1;
        if (number < min || number > max) {
            throw new RefusedReadException(
                    400,
                    name + " is invalid: write a number from " + min + " to " + max + ", or omit it for " + fallback);
        }
        return number;
    }
}
