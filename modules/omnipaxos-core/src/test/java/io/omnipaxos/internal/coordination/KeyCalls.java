package io.omnipaxos.internal.coordination;

import io.omnipaxos.internal.coordination.SessionWorkload.Holding;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Declares and undeclares the internal names of one {@link SessionClient} at random, and all of them in the end. */
final class KeyCalls {

    private static final List<String> NAMES =
            List.of(KeyNames.leadership("job", "1"), KeyNames.leadership("job", "2"), KeyNames.leadership("job", "3"));

    private final SessionWorkload run;
    private final SessionClient client;
    private final Leaderships leaderships;
    private final DynamicNames names;
    private final Map<String, Long> reportedTokens = new HashMap<>();

    KeyCalls(SessionWorkload run, SessionClient client) {
        this.run = run;
        this.client = client;
        this.leaderships = client.coordinator.leaderships();
        this.names = DynamicNames.of(leaderships);
    }

    void start() {
        names.watch(name -> {
            if (KeyNames.isInternal(name)) {
                observe(name);
            }
        });
        act();
    }

    private void observe(String name) {
        Leadership leadership = leaderships.find(name).orElse(null);
        if (leadership != null && leadership.isLeader()) {
            long token = leadership.call(held -> held);
            if (!Long.valueOf(token).equals(reportedTokens.put(name, token))) {
                client.granted(new Holding(name, client.session(), token, () -> leadership.holdsLease(token)));
            }
        }
    }

    private void act() {
        if (!run.isActive()) {
            NAMES.forEach(names::undeclare);
            return;
        }
        client.within(run.paceNanos, this::act);
        checkIndex();
        String name = run.pick(NAMES);
        switch (run.random.nextInt(4)) {
            case 0 -> names.undeclare(name);
            case 1 ->
                leaderships.find(name).ifPresent(leadership -> {
                    observe(name);
                    client.work(name, leadership);
                    names.undeclare(name);
                });
            default -> names.declare(name);
        }
    }

    private void checkIndex() {
        client.model()
                .names
                .forEach((name, state) -> run.check(
                        names.isLive(state.token(), pid -> true), "the token of %s is not live: %s", name, state));
        reportedTokens.forEach((name, token) -> run.check(
                client.model().isAssigned(token) || !names.isLive(token, pid -> true),
                "the ended token %s of %s is live",
                token,
                name));
    }

    /** Returns whether nothing is left of the names, in this process or in its table. */
    boolean areForgotten() {
        return NAMES.stream().noneMatch(name -> leaderships.find(name).isPresent() || names.hasCandidates(name));
    }
}
