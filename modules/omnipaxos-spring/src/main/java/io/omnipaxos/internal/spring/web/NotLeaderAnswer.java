package io.omnipaxos.internal.spring.web;

import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.internal.support.concurrent.ClusterWaits;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.LockTakenException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;

/** What a client is told by a node that does not lead or did not get a lock, whichever web framework carries it. */
final class NotLeaderAnswer {

    private final long ownPid;
    private final AdvertisedUrls urls;
    private final String retryAfter;

    /**
     * Makes the answers of a node.
     *
     * @param ownPid this node, which is no place to send a client to: it holds no lease when it refuses
     * @param retryAfter when a leader should be there again
     */
    NotLeaderAnswer(long ownPid, AdvertisedUrls urls, Duration retryAfter) {
        this.ownPid = ownPid;
        this.urls = urls;
        this.retryAfter = String.valueOf(Math.max(1, retryAfter.plusMillis(999).toSeconds()));
    }

    /** In whole seconds, at least one. */
    String retryAfter() {
        return retryAfter;
    }

    /**
     * Returns null for other failures. These include a lost lock, because its work has run and a client must not simply repeat
     * it. Keys can contain data of other users, so the response has none.
     */
    @Nullable
    Refused to(Throwable failure) {
        if (failure instanceof NotLeaderException notLeader) {
            return new Refused(
                    NotLeaderException.class, HttpStatus.SERVICE_UNAVAILABLE, failure.getMessage(), leader(notLeader));
        }
        if (failure instanceof LockTakenException) {
            return new Refused(
                    LockTakenException.class, HttpStatus.CONFLICT, "Another operation holds the lock", Map.of());
        }
        if (failure instanceof AppendException append
                && append.outcome() == AppendException.Outcome.OVERLOADED
                && append.getCause() instanceof ClusterWaits.RefusedException) {
            return new Refused(
                    AppendException.class, HttpStatus.SERVICE_UNAVAILABLE, "The map is unavailable", Map.of());
        }
        return failure instanceof LockException
                ? new Refused(LockException.class, HttpStatus.SERVICE_UNAVAILABLE, "The lock is unavailable", Map.of())
                : null;
    }

    /** What stands in the problem beside the usual. */
    private Map<String, @Nullable Object> leader(NotLeaderException exception) {
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        answer.put("leader", leader(exception.leader()));
        return answer;
    }

    private @Nullable Map<String, @Nullable Object> leader(Optional<Leader> leader) {
        if (leader.isEmpty() || leader.get().pid() == ownPid) {
            return null;
        }
        URI url = urls.of(leader.get().pid());
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        answer.put("pid", leader.get().pid());
        answer.put("url", url == null ? null : url.toString());
        return answer;
    }
}
