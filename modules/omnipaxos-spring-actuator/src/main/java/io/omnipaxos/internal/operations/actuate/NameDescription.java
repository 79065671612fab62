package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.leadership.NameStatus;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A named leadership as the endpoint shows it.
 *
 * @param holder the pid of the node to which the name is assigned, null if it is vacant
 * @param url where clients reach the holder, null if that is not known
 * @param fencingToken the holder's token, null if the name is vacant
 * @param isLeader whether this node may start work under the name now
 * @param candidates the pids of the nodes that would take the name
 * @param runningWork the work that is running under the name on this node
 */
@Description
public record NameDescription(
        String name,
        @Nullable Long holder,
        @Nullable String url,
        @Nullable Long fencingToken,
        boolean isLeader,
        List<Long> candidates,
        List<String> runningWork) {

    static NameDescription of(NameStatus status, AdvertisedUrls urls) {
        Long holder = status.holder();
        return new NameDescription(
                status.name(),
                holder,
                holder == null ? null : Objects.toString(urls.of(holder), null),
                holder == null ? null : status.fencingToken(),
                status.leader(),
                status.candidates(),
                status.runningWork());
    }
}
