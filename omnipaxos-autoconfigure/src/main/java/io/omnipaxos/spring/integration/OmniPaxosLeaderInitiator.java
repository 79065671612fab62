package io.omnipaxos.spring.integration;

import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.Tenure;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/**
 * Elects the leader of a Spring Integration role, with the named leadership of the same name. Declare one bean per role. It
 * publishes {@code OnGrantedEvent} and {@code OnRevokedEvent}, which start and stop the endpoints of the role. A planned change
 * of leader waits for the listeners of {@code OnRevokedEvent}.
 *
 * <p>The node remains a candidate until it shuts down, even if this bean is stopped earlier.
 */
public final class OmniPaxosLeaderInitiator implements SmartLifecycle, ApplicationEventPublisherAware {

    private static final Logger LOGGER = LoggerFactory.getLogger(OmniPaxosLeaderInitiator.class);

    private final Leaderships leaderships;
    private final Candidate candidate;
    private final Context context = new RoleContext();
    private final RoleEvents events = new RoleEvents();

    /** Held while the role is granted or revoked. */
    private final ReentrantLock changing = new ReentrantLock();

    private Leaderships.@Nullable Registration registration;
    private volatile boolean running;
    private volatile boolean granted;

    public OmniPaxosLeaderInitiator(Leaderships leaderships, String role) {
        this(leaderships, new DefaultCandidate(UUID.randomUUID().toString(), role));
    }

    /** Creates an initiator that also notifies a candidate, whose {@code onGranted} method must not block. */
    public OmniPaxosLeaderInitiator(Leaderships leaderships, Candidate candidate) {
        this.leaderships = leaderships;
        this.candidate = candidate;
    }

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        events.setPublisher(publisher);
    }

    /** Returns the context of the role, which is also part of each event. */
    public Context getContext() {
        return context;
    }

    @Override
    public synchronized void start() {
        if (registration == null) {
            running = true;
            registration = leaderships.addListener(candidate.getRole(), new LeadershipListener() {
                @Override
                public void elected(Tenure tenure) {
                    change(true);
                }

                @Override
                public void revoked(Tenure tenure, String reason) {
                    change(false);
                }
            });
        }
    }

    @Override
    public void stop() {
        synchronized (this) {
            running = false;
            if (registration != null) {
                registration.close();
                registration = null;
            }
        }
        change(false);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Stops after the node has handed its leaderships over. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE - 1;
    }

    private void change(boolean elected) {
        changing.lock();
        try {
            if (elected && running && !granted) {
                granted = true;
                notifyCandidate(() -> candidate.onGranted(context));
                events.publish(new OnGrantedEvent(this, context, candidate.getRole()));
            } else if (!elected && granted) {
                granted = false;
                notifyCandidate(() -> candidate.onRevoked(context));
                events.publish(new OnRevokedEvent(this, context, candidate.getRole()));
            }
        } finally {
            changing.unlock();
        }
    }

    /** A failing candidate must not keep the endpoints of its role from stopping. */
    private void notifyCandidate(Notification notification) {
        try {
            notification.run();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (Throwable failure) {
            LOGGER.error("The candidate for role '{}' failed", candidate.getRole(), failure);
        }
    }

    private interface Notification {

        void run() throws InterruptedException;
    }

    private final class RoleContext implements Context {

        @Override
        public boolean isLeader() {
            return granted && leaderships.get(getRole()).isLeader();
        }

        @Override
        public void yield() {
            if (granted) {
                CompletableFuture<Boolean> unused = leaderships.get(getRole()).resign();
            }
        }

        @Override
        public String getRole() {
            return candidate.getRole();
        }
    }
}
