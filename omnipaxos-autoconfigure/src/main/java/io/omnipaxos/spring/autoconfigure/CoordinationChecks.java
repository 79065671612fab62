package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.binding.PropertyText;
import java.time.Duration;
import org.springframework.validation.Errors;

/** Checks the properties of sessions, names and locks. */
record CoordinationChecks(DerivedSettings settings, Errors errors) {

    private static final int LONGEST_KEY = 4096;

    void run() {
        checkSession();
        checkNames(settings.properties().names());
        OmniPaxosConfig.Locks locks = settings.properties().locks();
        if (locks.maxKeyLength() < 1 || locks.maxKeyLength() > LONGEST_KEY) {
            reject("locks.maxKeyLength", "must be from 1 to " + LONGEST_KEY + "; omit it for 256");
        }
        checkPositive("locks.maxLocks", locks.maxLocks(), 250_000);
        checkPositive("locks.maxWaiters", locks.maxWaiters(), 5_000);
    }

    private void checkSession() {
        Duration duration = settings.mode().sessionDuration();
        if (duration == null) {
            return;
        }
        Duration least = settings.electionTimeout();
        if (duration.compareTo(least) < 0 || duration.toDays() > 0) {
            reject(
                    "session.duration",
                    "must be at least the election timeout, " + PropertyText.of(least)
                            + ", and below one day; omit it for the default");
        }
    }

    private void checkNames(OmniPaxosConfig.Names names) {
        if (names.rebalanceInterval().isNegative()) {
            reject("names.rebalanceInterval", "must not be negative; write 0s to disable rebalancing");
        }
        checkPositive("names.maxNames", names.maxNames(), 10_000);
        for (String name : names.preferred()) {
            if (!names.allowed().isEmpty() && !names.allowed().contains(name)) {
                reject(
                        "names.preferred",
                        "lists '" + name + "', which omnipaxos.names.allowed does not; add it there, or remove it");
            }
        }
        for (String name : names.excluded()) {
            if (names.preferred().contains(name) || names.allowed().contains(name)) {
                reject(
                        "names.excluded",
                        "lists '" + name + "', which is also preferred or allowed; remove it from one of the lists");
            }
        }
    }

    private void checkPositive(String field, int value, int defaultValue) {
        if (value < 1) {
            reject(field, "must be positive; omit it for " + defaultValue);
        }
    }

    private void reject(String field, String reason) {
        errors.rejectValue(field, "invalid", reason);
    }
}
