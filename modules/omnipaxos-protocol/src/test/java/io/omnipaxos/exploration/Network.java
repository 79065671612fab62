package io.omnipaxos.exploration;

import io.omnipaxos.message.Envelope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** The links between the nodes, each direction by itself, and the messages on them. A prompt link takes no time and keeps order. */
final class Network {

    /** The latency of a delayed link, and the time after which a held message arrives a second time. */
    static final long DELAY = 2 * Setup.TIMEOUT / 5;

    enum Link {
        PROMPT,
        DELAYED,
        /** Keeps its messages until the network heals. */
        HELD,
        CUT
    }

    private record Packet(Envelope envelope, long arrival) {}

    private final int size;
    private final Link[] links;
    private final List<Packet> inFlight = new ArrayList<>();
    private final List<Envelope> held = new ArrayList<>();

    Network(long highestPid) {
        size = (int) highestPid + 1;
        links = new Link[size * size];
        Arrays.fill(links, Link.PROMPT);
    }

    Link link(long from, long to) {
        return links[positionOf(from, to)];
    }

    boolean connects(long one, long other) {
        return link(one, other) == Link.PROMPT && link(other, one) == Link.PROMPT;
    }

    boolean isHealthy() {
        return Arrays.stream(links).allMatch(link -> link == Link.PROMPT);
    }

    boolean hasDelayedLink() {
        return Arrays.asList(links).contains(Link.DELAYED);
    }

    /** Changes a link, also for the messages that are on it, and returns whether it was different. */
    boolean set(long from, long to, Link link, long now) {
        if (link(from, to) == link) {
            return false;
        }
        links[positionOf(from, to)] = link;
        take(packet -> packet.envelope().from() == from && packet.envelope().to() == to)
                .forEach(envelope -> send(envelope, now));
        return true;
    }

    /** Restores all links. Each held message arrives now, and once more after newer messages have overtaken it. */
    void heal(long now) {
        Arrays.fill(links, Link.PROMPT);
        held.forEach(envelope -> inFlight.add(new Packet(envelope, now)));
        held.forEach(envelope -> inFlight.add(new Packet(envelope, now + DELAY)));
        held.clear();
    }

    void send(Envelope envelope, long now) {
        Link link = link(envelope.from(), envelope.to());
        if (link == Link.HELD) {
            held.add(envelope);
        } else if (link != Link.CUT) {
            inFlight.add(new Packet(envelope, link == Link.DELAYED ? now + DELAY : now));
        }
    }

    /** Returns the time of the next arrival, or {@link Long#MAX_VALUE}. */
    long nextArrival() {
        long next = Long.MAX_VALUE;
        for (Packet packet : inFlight) {
            next = Math.min(next, packet.arrival());
        }
        return next;
    }

    boolean isArriving(long now, Predicate<Envelope> wanted) {
        return inFlight.stream().anyMatch(packet -> packet.arrival() <= now && wanted.test(packet.envelope()));
    }

    List<Envelope> takeArrivals(long now) {
        return take(packet -> packet.arrival() <= now);
    }

    private List<Envelope> take(Predicate<Packet> wanted) {
        List<Envelope> taken = new ArrayList<>(inFlight.size());
        inFlight.removeIf(packet -> wanted.test(packet) && taken.add(packet.envelope()));
        return taken;
    }

    private int positionOf(long from, long to) {
        return (int) (from * size + to);
    }
}
