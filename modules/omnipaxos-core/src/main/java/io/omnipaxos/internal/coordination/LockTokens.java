package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.service.session.LockTable;
import io.omnipaxos.internal.service.session.SessionCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Puts the tokens that the application reads into the order of the log, which the tokens of slots have only for each key. See rule 10
 * in this module's README. Used under the monitor.
 */
final class LockTokens {

    /** How many locks of one owner are drawn together. */
    private static final int MAX_NESTED = 64;

    private static final int MAX_GROUPS = 1000;
    private static final int GROUPS_UNTIL_ALL = 20;
    private static final int UNREAD_UNTIL_FORGOTTEN = 10;
    private static final Duration REPEAT_AFTER = Duration.ofMillis(50);

    private final Locks locks;

    /** By owner, the held locks whose tokens are not fixed, in the order of their grants. */
    private final Map<Object, List<LockClaim>> unread = new LinkedHashMap<>();

    /** The groups of keys whose tokens are read, and how many more of their locks may end unread. */
    private final Map<String, Integer> readGroups = new LinkedHashMap<>();

    /** The groups that were added since a lock last ended unread. Many of them show that the keys have no common prefix. */
    private long newGroups;

    /** The token of each pending draw, or 0. */
    private final Map<LockTable.Request, Long> drawn = new HashMap<>();

    /** The locks that are being drawn, and whether that may be repeated. It may not once an earlier lock is being lost. */
    private final Map<LockClaim, Boolean> repeatable = new HashMap<>();

    LockTokens(Locks locks) {
        this.locks = locks;
    }

    /** Returns the leading letters of a key. Those of a hexadecimal id do not count. */
    private static String groupOf(String key) {
        int end = 0;
        boolean hexadecimal = true;
        for (; end < key.length() && Character.isLetter(key.charAt(end)); end++) {
            hexadecimal &= Character.digit(key.charAt(end), 16) >= 0;
        }
        return hexadecimal ? "" : key.substring(0, end);
    }

    /** Returns whether the token of a key will probably be read, so that a grant by the log is cheaper than a draw. */
    boolean isExpected(String key) {
        return newGroups >= GROUPS_UNTIL_ALL || (!readGroups.isEmpty() && readGroups.containsKey(groupOf(key)));
    }

    void granted(LockClaim lock) {
        List<LockClaim> nested = unread.computeIfAbsent(lock.owner, first -> new ArrayList<>(2));
        nested.add(lock);
        if (nested.size() > MAX_NESTED) {
            nested.remove(0);
        }
    }

    /** A later token would be above that of the lock's successor. */
    void ended(LockClaim lock) {
        if (lock.token.fix(lock.grantToken()) && !readGroups.isEmpty()) {
            newGroups = 0;
            readGroups.computeIfPresent(groupOf(lock.key()), (group, left) -> left == 1 ? null : left - 1);
        }
        repeatable.remove(lock);
        unread.computeIfPresent(lock.owner, (owner, nested) -> nested.remove(lock) && nested.isEmpty() ? null : nested);
    }

    /** The application asks for the token of a lock. That also fixes the other ones of its owner, which keep their order. */
    void read(LockClaim lock) {
        List<LockClaim> nested = lock.isOpen() ? takeUnread(lock) : List.of(lock);
        for (LockClaim each : nested) {
            newGroups += readGroups.put(groupOf(each.key()), UNREAD_UNTIL_FORGOTTEN) == null ? 1 : 0;
            if (readGroups.size() > MAX_GROUPS) {
                readGroups.remove(readGroups.keySet().iterator().next());
            }
        }
        fix(nested);
    }

    /** Fixes tokens as {@link #read} does, but leaves similar keys in the slots, because nobody may read them. */
    void prepare(LockClaim lock) {
        fix(takeUnread(lock));
    }

    /** A lock is taken from work that may still read the token of a later one, on any thread. That must stay below the successor's. */
    void beforeLoss(LockClaim lock) {
        List<LockClaim> later = unread.values().stream()
                .flatMap(List::stream)
                .filter(other -> other.request.number() > lock.request.number())
                .toList();
        later.forEach(this::prepare);
        if (!later.isEmpty() || !drawn.isEmpty()) {
            // Its slot is then freed only after the draws.
            var _ = lock.enterInLog(lock.token.known());
        }
        repeatable.replaceAll((other, repeats) -> repeats && other.request.number() <= lock.request.number());
    }

    private List<LockClaim> takeUnread(LockClaim lock) {
        List<LockClaim> nested = new ArrayList<>(unread.getOrDefault(lock.owner, List.of()));
        unread.remove(lock.owner);
        if (!nested.contains(lock)) {
            nested.add(0, lock);
        }
        return nested;
    }

    private void fix(List<LockClaim> nested) {
        List<LockClaim> toDraw = new ArrayList<>();
        for (LockClaim lock : nested) {
            if (!lock.token.beginFixing()) {
                continue;
            }
            if (toDraw.isEmpty() && lock.token.isInLogOrder()) {
                lock.token.fix(lock.grantToken());
            } else {
                toDraw.add(lock);
            }
        }
        draw(toDraw);
    }

    /** Each token is that of a key which nobody else requests. Its request has no caller, so it is released at once. */
    private void draw(List<LockClaim> nested) {
        Map<LockClaim, LockTable.Request> requests = new LinkedHashMap<>();
        List<CompletableFuture<?>> commands = new ArrayList<>();
        for (LockClaim lock : nested) {
            if (lock.continuesDrawing()) {
                Attachment attachment = lock.session.attachment;
                LockTable.Request request = locks.newRequest(lock.session);
                requests.put(lock, request);
                drawn.put(request, 0L);
                repeatable.put(lock, true);
                commands.add(attachment.append(new SessionCommand.UpdateLock(
                        SessionCommand.LockAction.TRY,
                        request.session(),
                        request.number(),
                        "omnipaxos:token:" + request.session() + ":" + request.number(),
                        0,
                        attachment.wallMillis())));
            }
        }
        if (!requests.isEmpty()) {
            Attachment attachment = requests.keySet().iterator().next().session.attachment;
            attachment.after(allOf(commands), failure -> record(attachment, requests));
        }
    }

    /** The log has granted a request without a caller. */
    void drew(LockTable.Request request, long token) {
        drawn.replace(request, token);
    }

    /** A waiter that the log has granted a lower token loses it to the record. */
    private void record(Attachment attachment, Map<LockClaim, LockTable.Request> requests) {
        Map<LockClaim, Long> tokens = new LinkedHashMap<>();
        requests.forEach((lock, request) -> tokens.put(lock, drawn.remove(request)));
        Runnable repeat = () -> {
            var _ = attachment.later(REPEAT_AFTER, () -> {
                tokens.keySet().stream()
                        .filter(lock -> !repeatable.getOrDefault(lock, false))
                        .forEach(lock -> lock.token.giveUp());
                draw(List.copyOf(tokens.keySet()));
            });
        };
        if (tokens.containsValue(0L)) {
            repeat.run();
            return;
        }
        List<CompletableFuture<?>> records = new ArrayList<>();
        tokens.forEach((lock, token) -> records.add(lock.enterInLog(token)));
        attachment.after(allOf(records), failure -> {
            if (tokens.keySet().stream().allMatch(lock -> !lock.isOpen() || lock.loggedToken() != 0)) {
                tokens.forEach((lock, token) -> lock.token.fix(token));
                tokens.keySet().forEach(repeatable::remove);
            } else {
                repeat.run();
            }
        });
    }

    private static CompletableFuture<?> allOf(List<CompletableFuture<?>> commands) {
        return CompletableFuture.allOf(commands.toArray(CompletableFuture<?>[]::new));
    }
}
