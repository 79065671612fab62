package io.omnipaxos.internal.jobs.runtime;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Describes what a run has thrown for its record: the outermost exception that says something, and the root cause. */
public final class FailureText {

    /** In code points. */
    static final int MAX_LENGTH = 300;

    private static final int MIN_OUTER_LENGTH = 100;
    private static final int MAX_DEPTH = 100;
    private static final String SEPARATOR = "; caused by ";

    private FailureText() {}

    public static String of(Throwable failure) {
        List<Throwable> chain = chain(failure);
        int last = chain.size() - 1;
        int first = 0;
        while (first < last && onlyWraps(chain.get(first), chain.get(first + 1))) {
            first++;
        }
        String root = text(chain.get(last));
        if (first == last) {
            return shorten(root, MAX_LENGTH);
        }
        int available = MAX_LENGTH - SEPARATOR.length();
        String outer = shorten(text(chain.get(first)), Math.max(MIN_OUTER_LENGTH, available - length(root)));
        return outer + SEPARATOR + shorten(root, available - length(outer));
    }

    /** The exception and its causes. Causes can form a cycle, and {@code getCause} can be overridden. */
    @SuppressWarnings("ReferenceEquality")
    private static List<Throwable> chain(Throwable failure) {
        List<Throwable> chain = new ArrayList<>(List.of(failure));
        try {
            while (chain.size() < MAX_DEPTH) {
                Throwable cause = chain.get(chain.size() - 1).getCause();
                if (cause == null || chain.stream().anyMatch(seen -> seen == cause)) {
                    break;
                }
                chain.add(cause);
            }
        } catch (Throwable broken) {
            // The chain ends with the exception that cannot tell its cause.
        }
        return chain;
    }

    private static boolean onlyWraps(Throwable outer, Throwable cause) {
        return outer instanceof UndeclaredThrowableException
                || outer instanceof InvocationTargetException
                || ((outer instanceof CompletionException || outer instanceof ExecutionException)
                        && text(outer).equals(outer.getClass().getName()))
                || text(outer).equals(outer.getClass().getName() + ": " + text(cause));
    }

    private static String text(Throwable failure) {
        try {
            String text = failure.toString();
            return text != null ? text : failure.getClass().getName();
        } catch (Throwable broken) {
            return failure.getClass().getName();
        }
    }

    private static String shorten(String text, int limit) {
        return length(text) <= limit ? text : text.substring(0, text.offsetByCodePoints(0, limit));
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
