package io.omnipaxos.spring.routing;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NotLeaderException;
import java.net.URI;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Resolves the address at which clients reach the current leader. Thread-safe. */
public final class LeaderAddress {

    private final long ownPid;
    private final Supplier<Optional<Leader>> known;
    private final BooleanSupplier here;
    private final AdvertisedUrls urls;

    /**
     * Creates a resolver that looks up the leader on each use.
     *
     * @param ownPid the pid of this node
     * @hidden
     */
    public LeaderAddress(long ownPid, Leadership leadership, AdvertisedUrls urls) {
        this(
                ownPid,
                () -> leadership.leader(),
                () -> LeadershipView.of(leadership).admitsWork(),
                urls);
    }

    private LeaderAddress(long ownPid, Supplier<Optional<Leader>> known, BooleanSupplier here, AdvertisedUrls urls) {
        this.ownPid = ownPid;
        this.known = known;
        this.here = here;
        this.urls = urls;
    }

    /**
     * Returns the address of another leadership.
     *
     * @hidden
     */
    public LeaderAddress of(Leadership other) {
        return new LeaderAddress(ownPid, other, urls);
    }

    /**
     * Returns the address of the holder of a name, without declaring the name.
     *
     * @hidden
     */
    public LeaderAddress of(Leaderships leaderships, String name) {
        return new LeaderAddress(
                ownPid,
                () -> leaderships.leader(name),
                () -> leaderships
                        .find(name)
                        .filter(named -> LeadershipView.of(named).admitsWork())
                        .isPresent(),
                urls);
    }

    /**
     * A leader and its base URL, as ASCII and without a slash at its end.
     *
     * @hidden
     */
    public record Located(Leader leader, String base) {

        /**
         * The URL of something on the leader; the path is empty or begins with a slash.
         *
         * @hidden
         */
        public URI resolve(String path) {
            return URI.create(base + path);
        }
    }

    /**
     * Whether this node may do the work itself.
     *
     * @hidden
     */
    public boolean isHere() {
        return here.getAsBoolean();
    }

    /**
     * Returns the leader's address if another node is the leader.
     *
     * @throws NotLeaderException if no leader is known, this node is the leader, or the leader's URL is unknown
     * @hidden
     */
    public Located elsewhere() {
        Leader leader = known.get().orElseThrow(LeaderAddress::unknown);
        if (leader.pid() == ownPid) {
            // Its lease has just begun or ended: a request must not come back here.
            throw new NotLeaderException("this node is about to lead, or no longer leads", null);
        }
        return locate(leader);
    }

    /**
     * Where the leader is, which may be this node.
     *
     * @throws NotLeaderException if none is known, or its URL is unknown
     */
    Located anywhere() {
        Leader leader = known.get()
                .filter(present -> present.pid() != ownPid || isHere())
                .orElseThrow(LeaderAddress::unknown);
        return locate(leader);
    }

    private Located locate(Leader leader) {
        URI url = urls.of(leader.pid());
        if (url == null) {
            throw new NotLeaderException(
                    "node " + leader.pid()
                            + " leads, but its client URL is unknown on this node; set omnipaxos.advertised-url on"
                            + " that node",
                    leader);
        }
        String base = url.toASCIIString();
        return new Located(leader, base.endsWith("/") ? base.substring(0, base.length() - 1) : base);
    }

    private static NotLeaderException unknown() {
        return new NotLeaderException("no leader is known at present; try again in a moment", null);
    }
}
