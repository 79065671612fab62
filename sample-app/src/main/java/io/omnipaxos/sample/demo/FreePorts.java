package io.omnipaxos.sample.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Finds ports for nodes. Below the range from which systems take the ports of outgoing connections: while a node is
 * down, a peer that connects to its port could otherwise be given that very port, and talk to itself.
 */
public final class FreePorts {

    private static final int FIRST = 20_000;
    private static final int END = 30_000;
    private static final int ATTEMPTS = 1_000;

    /** A node that is down keeps its port, although nothing listens on it. */
    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    /** Excludes a port on which this process will listen later. */
    static void reserve(int port) {
        GIVEN.add(port);
    }

    /** Returns unused ports on the loopback interface that no other caller in this process has received. */
    public static List<Integer> find(int count) {
        return find(count, RandomGenerator.getDefault());
    }

    static List<Integer> find(int count, RandomGenerator random) {
        List<Integer> found = new ArrayList<>();
        for (int attempt = 0; attempt < ATTEMPTS && found.size() < count; attempt++) {
            int port = random.nextInt(FIRST, END);
            if (GIVEN.add(port) && isFree(port)) {
                found.add(port);
            }
        }
        if (found.size() < count) {
            throw new IllegalStateException("no " + count + " free ports between " + FIRST + " and " + END);
        }
        return List.copyOf(found);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
