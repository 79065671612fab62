package io.omnipaxos.spring.concurrent;

import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Creates the daemon threads of one node, named {@code omnipaxos-<pid>-<purpose>-<number>}. */
public final class DaemonThreadFactory extends CustomizableThreadFactory {

    private static final long serialVersionUID = 1L;

    public DaemonThreadFactory(long pid, String purpose) {
        this(pid + "-" + purpose);
    }

    /** For threads that belong to no node, named {@code omnipaxos-<purpose>-<number>}. */
    public DaemonThreadFactory(String purpose) {
        super("omnipaxos-" + purpose + "-");
        setDaemon(true);
    }
}
