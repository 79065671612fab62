package io.omnipaxos.exploration;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One thing that happens to a cluster.
 *
 * @param pids the node, or both ends of each link
 */
record Disturbance(Kind kind, List<Long> pids) {

    static final Disturbance HEAL = new Disturbance(Kind.HEAL, List.of());
    static final Disturbance WAIT = new Disturbance(Kind.WAIT, List.of());

    /** Returns every disturbance of the first members. */
    static List<Disturbance> all(Setup setup) {
        return all(setup, EnumSet.complementOf(EnumSet.of(Kind.WAIT)).toArray(Kind[]::new));
    }

    /** Returns every disturbance of these kinds. For {@link Kind#CUT}, that is every topology, those with fewer cuts first. */
    static List<Disturbance> all(Setup setup, Kind... kinds) {
        List<Long> members = setup.firstConfiguration().nodes();
        return Stream.of(kinds)
                .flatMap(kind -> targets(kind, members).map(pids -> new Disturbance(kind, pids)))
                .toList();
    }

    private static Stream<List<Long>> targets(Kind kind, List<Long> members) {
        return switch (kind.target()) {
            case NONE -> Stream.of(List.of());
            case NODE -> members.stream().map(List::of);
            case DIRECTION -> directions(members);
            case LINKS ->
                nonEmptySets(directions(members)
                        .filter(ends -> ends.get(0) < ends.get(1))
                        .toList());
        };
    }

    private static Stream<List<Long>> directions(List<Long> members) {
        return members.stream()
                .flatMap(from -> members.stream().filter(to -> !to.equals(from)).map(to -> List.of(from, to)));
    }

    private static Stream<List<Long>> nonEmptySets(List<List<Long>> links) {
        return IntStream.range(1, 1 << links.size())
                .mapToObj(set -> IntStream.range(0, links.size())
                        .filter(link -> (set >> link & 1) == 1)
                        .mapToObj(links::get)
                        .flatMap(List::stream)
                        .toList())
                .sorted(Comparator.comparingInt(List::size));
    }

    /** Disturbs the cluster. Returns false if that is impossible or changes nothing, as a crash of a node that is down. */
    boolean applyTo(Cluster cluster) {
        cluster.observers().disturbed(this);
        return switch (kind) {
            case CRASH -> cluster.crash(node(cluster));
            case RESTART -> {
                cluster.restart(node(cluster));
                yield true;
            }
            case PAUSE -> onHost(cluster, Host::pause);
            case SUSPEND -> suspend(cluster);
            case STALL -> onHost(cluster, Host::stall);
            case WIPE -> cluster.operator().wipe(node(cluster));
            case CUT -> cut(cluster);
            case DROP -> degrade(cluster, pids.get(0), pids.get(1), Network.Link.CUT);
            case HOLD -> degrade(cluster, pids.get(0), pids.get(1), Network.Link.HELD);
            case DELAY -> delay(cluster);
            case DRIFT -> drift(cluster);
            case CAMPAIGN -> onHost(cluster, Host::campaign);
            case WITHDRAW -> onHost(cluster, Host::withdraw);
            case HANDOVER -> cluster.operator().handOver(pids.get(0));
            case EXTEND -> {
                cluster.toggleExtendedLease();
                yield true;
            }
            case ADD -> cluster.operator().reconfigure(0, true);
            case REMOVE -> cluster.operator().reconfigure(pids.get(0), false);
            case REPLACE -> cluster.operator().reconfigure(pids.get(0), true);
            case HEAL -> heal(cluster);
            case WAIT -> true;
        };
    }

    private Node node(Cluster cluster) {
        return cluster.node(pids.get(0));
    }

    private boolean onHost(Cluster cluster, Predicate<Host> action) {
        Host host = node(cluster).host();
        return host != null && action.test(host);
    }

    private boolean suspend(Cluster cluster) {
        boolean paused = onHost(cluster, Host::pause);
        if (paused) {
            node(cluster).setSuspended(true);
        }
        return paused;
    }

    private boolean cut(Cluster cluster) {
        Network network = cluster.network();
        long members = cluster.setup().quorums().nodes();
        boolean changed = false;
        for (long from = 1; from <= members; from++) {
            for (long to = 1; to <= members; to++) {
                if (namesLink(from, to)) {
                    changed |= network.set(from, to, Network.Link.CUT, cluster.now());
                } else if (network.link(from, to) == Network.Link.CUT) {
                    changed |= network.set(from, to, Network.Link.PROMPT, cluster.now());
                }
            }
        }
        return changed;
    }

    private boolean namesLink(long one, long other) {
        for (int end = 0; end < pids.size(); end++) {
            if (pids.get(end) == one && pids.get(end ^ 1) == other) {
                return true;
            }
        }
        return false;
    }

    private static boolean degrade(Cluster cluster, long from, long to, Network.Link link) {
        Network network = cluster.network();
        return network.link(from, to).compareTo(link) < 0 && network.set(from, to, link, cluster.now());
    }

    private boolean delay(Cluster cluster) {
        Node sender = node(cluster);
        boolean changed = false;
        for (Node receiver : cluster.nodes()) {
            changed |= receiver != sender && degrade(cluster, sender.pid(), receiver.pid(), Network.Link.DELAYED);
        }
        return changed;
    }

    private boolean drift(Cluster cluster) {
        boolean changed = false;
        for (Node node : cluster.nodes()) {
            changed |= node.setClockRate(node == node(cluster) ? 100 - Setup.DRIFT_PERCENT : 100 + Setup.DRIFT_PERCENT);
        }
        return changed;
    }

    private static boolean heal(Cluster cluster) {
        boolean faulty = !cluster.isHealthy();
        cluster.heal();
        return faulty;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(kind.toString());
        String between = kind.target() == Kind.Target.DIRECTION ? ">" : "-";
        for (int position = 0; position < pids.size(); position++) {
            text.append(position % 2 == 0 ? " " : between).append(pids.get(position));
        }
        return text.toString();
    }
}
