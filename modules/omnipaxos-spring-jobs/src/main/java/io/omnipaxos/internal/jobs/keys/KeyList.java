package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.engine.Schedule;
import io.omnipaxos.internal.jobs.engine.TimerSpec;
import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.spring.scheduling.JobKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One result of a key supplier, with each key checked on its own. Immutable.
 *
 * @param began when the supplier was called. The keys may have changed at any time since
 */
public record KeyList(long began, Map<String, Valid> valid, Map<String, Invalid> invalid) {

    public static final KeyList NONE = new KeyList(Schedule.LONG_AGO, Map.of(), Map.of());

    /**
     * The schedule of keys that can run. Keys with the same one share an instance, because a parsed cron expression is large.
     *
     * @param source as the application has spelled it, with an empty key
     */
    public record Valid(ListedKey source, TimerSpec spec) {

        Schedule parsed() {
            return spec.schedule();
        }

        /** Identifies the schedule, however the application has spelled it. */
        public String schedule() {
            return parsed().key();
        }
    }

    /**
     * A key that cannot.
     *
     * @param since when the key was first listed with this error
     */
    public record Invalid(String error, long since) {}

    /** Checks the next result. Parses only the schedules that this list does not have. */
    public KeyList next(Collection<ListedKey> keys, long nextBegan) {
        return next(keys, List.of(), nextBegan);
    }

    /** As above, and keeps the records of the keys that are listed, but beyond the limit. */
    public KeyList next(Collection<ListedKey> keys, List<String> retained, long nextBegan) {
        Map<String, Valid> accepted = new HashMap<>();
        Map<ListedKey, Valid> schedules = new HashMap<>();
        valid.values().forEach(known -> schedules.put(known.source(), known));
        Map<String, String> errors = new HashMap<>();
        Map<String, String> badTexts = new HashMap<>();
        retained.forEach(key -> badTexts.put(key, "The job has more keys than its limit"));
        for (ListedKey key : keys) {
            String text = key.key();
            if (text.isBlank()) {
                badTexts.put(KeyText.cut(text, JobKey.MAX_LENGTH), "The key is null or blank");
            } else if (text.length() > JobKey.MAX_LENGTH) {
                badTexts.put(
                        KeyText.wellFormed(KeyText.cut(text, JobKey.MAX_LENGTH)),
                        "The key has more than " + JobKey.MAX_LENGTH + " characters");
            } else if (!KeyText.wellFormed(text).equals(text)) {
                badTexts.put(KeyText.wellFormed(text), "The key is not valid Unicode: it has an unpaired surrogate");
            } else {
                check(key, nextBegan, schedules, accepted, errors);
            }
        }
        errors.keySet().forEach(accepted::remove);
        badTexts.forEach((shown, error) -> {
            if (!accepted.containsKey(shown)) {
                errors.putIfAbsent(shown, error);
            }
        });
        Map<String, Invalid> refused = new HashMap<>();
        errors.forEach((key, error) -> {
            Invalid known = invalid.get(key);
            refused.put(key, known != null && known.error().equals(error) ? known : new Invalid(error, nextBegan));
        });
        return new KeyList(nextBegan, accepted, refused);
    }

    private static void check(
            ListedKey key,
            long now,
            Map<ListedKey, Valid> schedules,
            Map<String, Valid> accepted,
            Map<String, String> errors) {
        String error = null;
        try {
            Valid entry = schedules.computeIfAbsent(
                    new ListedKey("", key.kind(), key.value(), key.zone()),
                    source -> new Valid(source, KeySchedules.timer(KeySchedules.checked(source, now))));
            // The supplier creates the text anew for each list, and the key's job keeps the first.
            Valid twin = accepted.putIfAbsent(key.key().intern(), entry);
            if (twin != null && !twin.schedule().equals(entry.schedule())) {
                error = "The key is listed more than once, with different schedules. Give each schedule its own key";
            }
        } catch (RuntimeException refused) {
            error = KeyText.wellFormed(String.valueOf(refused.getMessage()));
        }
        if (error != null) {
            // The error of a repeated key must not depend on the order of the list, or each poll would report it.
            errors.merge(key.key(), error, (one, other) -> one.compareTo(other) <= 0 ? one : other);
        }
    }

    public boolean contains(String key) {
        return valid.containsKey(key) || invalid.containsKey(key);
    }
}
