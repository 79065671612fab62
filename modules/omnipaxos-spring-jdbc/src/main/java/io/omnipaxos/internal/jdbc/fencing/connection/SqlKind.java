package io.omnipaxos.internal.jdbc.fencing.connection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What an SQL statement means for fencing. Only its keywords count, and never the text of a literal, a quoted name or a comment. */
enum SqlKind {
    READ,
    /** Changes rows, and has the same effect in a transaction of its own. */
    WRITE,
    /** Begins a transaction, of which the driver may know nothing. */
    BEGIN,
    COMMIT,
    ROLLBACK,
    LOCK_TABLES,
    UNLOCK_TABLES,
    /** May write, but not in a transaction, as {@code vacuum} or the call of a procedure that commits. */
    OTHER;

    private static final Set<String> CHANGES = Set.of("insert", "update", "delete", "merge");

    /** Returns the kind of each statement of a script. */
    static List<SqlKind> of(String script) {
        List<SqlKind> kinds = new ArrayList<>(1);
        List<String> words = new ArrayList<>();
        int at = 0;
        while (at < script.length()) {
            int end = endOfToken(script, at);
            char first = script.charAt(at);
            if (Character.isLetter(first) && isNeeded(words)) {
                words.add(script.substring(at, end).toLowerCase(Locale.ROOT));
            }
            if ((first == ';' || end == script.length()) && !words.isEmpty()) {
                SqlKind kind = of(words);
                kinds.add(kind);
                if ((kind == COMMIT || kind == ROLLBACK) && words.contains("chain") && !words.contains("no")) {
                    kinds.add(BEGIN);
                }
                words.clear();
            }
            at = end;
        }
        return kinds;
    }

    private static boolean isNeeded(List<String> earlier) {
        return earlier.size() < 5 || earlier.getFirst().equals("with");
    }

    private static SqlKind of(List<String> words) {
        return switch (words.getFirst()) {
            case "select",
                    "values",
                    "table",
                    "show",
                    "set",
                    "reset",
                    "use",
                    "explain",
                    "describe",
                    "savepoint",
                    "release" -> READ;
            case "with" -> words.stream().anyMatch(CHANGES::contains) ? WRITE : READ;
            case "insert", "update", "delete", "merge", "replace", "truncate" -> WRITE;
            // MariaDB's compound statement begins with "begin not atomic".
            case "begin", "start", "xa" -> words.contains("atomic") ? OTHER : BEGIN;
            case "commit", "end" -> COMMIT;
            case "lock" -> LOCK_TABLES;
            case "unlock" -> UNLOCK_TABLES;
            case "rollback", "abort" -> words.contains("to") ? READ : ROLLBACK;
            default -> OTHER;
        };
    }

    private static int endOfToken(String sql, int start) {
        char first = sql.charAt(start);
        if (first == '\'' || first == '"' || first == '`') {
            return after(sql, String.valueOf(first), start + 1);
        }
        if (sql.startsWith("--", start) || sql.startsWith("/*", start)) {
            return after(sql, first == '-' ? "\n" : "*/", start + 2);
        }
        int end = start + 1;
        boolean isWord = Character.isLetter(first) || first == '_';
        while ((isWord || first == '$') && end < sql.length() && isInName(sql.charAt(end), isWord)) {
            end++;
        }
        // PostgreSQL quotes the body of a function as $tag$...$tag$.
        return first == '$' && sql.startsWith("$", end) ? after(sql, sql.substring(start, end + 1), end + 1) : end;
    }

    private static boolean isInName(char next, boolean allowsDollar) {
        return Character.isLetterOrDigit(next) || next == '_' || (next == '$' && allowsDollar);
    }

    private static int after(String sql, String delimiter, int from) {
        int found = sql.indexOf(delimiter, from);
        return found < 0 ? sql.length() : found + delimiter.length();
    }
}
