package io.omnipaxos.internal.coordination.session;

import io.omnipaxos.effect.Lease;
import io.omnipaxos.internal.node.apply.Session;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.service.session.SessionCommand;
import io.omnipaxos.internal.service.session.SessionTable;
import io.omnipaxos.internal.support.timing.Timings;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a session when one is needed, renews it, and replaces it after it has ended. Used under the monitor. */
public final class SessionKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);

    private final Attachment attachment;
    private final Supplier<SessionTable> table;
    private final Listener listener;
    private final Timings timings;
    private final Set<Long> closing = new TreeSet<>();

    private long attempt = 1;
    private long owner;
    private boolean opening;
    private boolean failed;
    private boolean suspended;

    /** The session of the current attempt, once it is applied here. */
    private @Nullable Session opened;

    private @Nullable SessionLease current;
    private @Nullable String problem;

    public interface Listener {

        /** The session has its first lease, or opening it has failed. */
        void progressed();

        /** Opening a session has failed although the log had started. Followed by {@link #progressed}. */
        void unavailable();

        /** Also ends a suspension, and is then followed by {@link #resumed}. */
        void renewed();

        /** The lease has run out, but the session may still be open. */
        void suspended(String reason);

        void resumed();

        void ended(String reason);
    }

    public SessionKeeper(
            Attachment attachment, CoordinationSettings settings, Supplier<SessionTable> table, Listener listener) {
        this.attachment = attachment;
        this.table = table;
        this.listener = listener;
        NodeOptions options = attachment.options.withSession(settings.sessionDuration());
        Duration configured = Duration.ofNanos(options.timings(attachment.node).session());
        this.timings = options.withSession(attachment.log.duration(configured)).timings(attachment.node);
    }

    public long tickNanos() {
        return timings.sessionTick();
    }

    public @Nullable SessionLease current() {
        return current;
    }

    /** Returns why the last attempt to open a session failed, unless one is open. */
    public @Nullable String problem() {
        return problem;
    }

    /** Opens a session unless there is one. After a failure, it has no effect until the next tick. */
    public void open(long highestToken) {
        if (opened != null || opening || failed) {
            return;
        }
        long usable = attachment.log.owner();
        if (usable == 0) {
            // The former owner may still have a session to close.
            return;
        }
        owner = usable;
        opening = true;
        long sent = ++attempt;
        boolean starting = attachment.log.isStarting();
        attachment.append(
                new SessionCommand.Open(owner, sent, attachment.node.pid(), timings.session(), highestToken),
                failure -> {
                    opening = false;
                    if (failure != null && sent == attempt && opened == null) {
                        if (!starting && !attachment.isResuming()) {
                            listener.unavailable();
                        }
                        openingFailed(String.valueOf(failure.getMessage()));
                    }
                });
    }

    private void openingFailed(String reason) {
        if (problem == null) {
            LOG.info(
                    "Node {} cannot open a session for names and locks yet: {}",
                    attachment.label(attachment.node.pid()),
                    reason);
        }
        problem = reason;
        failed = true;
        listener.progressed();
    }

    /** Compares with the sessions in the table. */
    public void sessionsChanged() {
        Map<Long, Session> open = table.get().sessions();
        if (opened != null && !open.containsKey(opened.id())) {
            end("its session has expired");
        }
        for (Session session : open.values()) {
            if (opened == null && session.owner() == owner && session.attempt() == attempt) {
                opened = session;
                renew(session);
            }
        }
    }

    public void tick() {
        failed = false;
        Session session = opened;
        if (session != null) {
            Lease lease = current == null ? null : current.held();
            if (attachment.log.isLost(session)) {
                end("the log no longer has its session");
            } else if (lease == null || attachment.host.nanos() - lease.sentAt().nanos() >= timings.renewAfter()) {
                suspendIfLapsed();
                renew(session);
            }
        }
        closeAbandoned();
    }

    private void suspendIfLapsed() {
        if (current != null && !suspended && current.held() == null) {
            suspended = true;
            listener.suspended("its session was not renewed in time");
        }
    }

    private void renew(Session session) {
        attachment.log.renew(session, lease -> attachment.post(() -> confirmed(session, lease)));
    }

    private void confirmed(Session session, Lease lease) {
        if (!session.equals(opened)) {
            return;
        }
        if (current != null) {
            suspendIfLapsed();
            if (current.extend(lease)) {
                listener.renewed();
                if (suspended) {
                    suspended = false;
                    listener.resumed();
                }
            }
        } else if (lease.holdsAt(attachment.host.now())) {
            current = new SessionLease(session, attachment, lease);
            problem = null;
            listener.progressed();
        }
    }

    /** Closes the earlier sessions of this process, which some logs would keep alive for as long as it runs. */
    private void closeAbandoned() {
        for (Session session : table.get().sessions().values()) {
            if (session.owner() == owner && session.attempt() < attempt && closing.add(session.id())) {
                attachment.append(
                        new SessionCommand.Close(session.id(), attachment.wallMillis()),
                        failure -> closing.remove(session.id()));
            }
        }
    }

    /** Stops using the session for good. */
    public void end(String reason) {
        SessionLease ended = current;
        attempt++;
        suspended = false;
        opened = null;
        current = null;
        if (ended != null) {
            ended.end();
            listener.ended(reason);
        }
    }
}
