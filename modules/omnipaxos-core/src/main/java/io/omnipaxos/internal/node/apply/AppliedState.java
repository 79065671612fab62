package io.omnipaxos.internal.node.apply;

import io.omnipaxos.log.Command;
import io.omnipaxos.log.Fingerprint;
import io.omnipaxos.log.LeadershipEntry;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is derived from a log: the applied command identities, the newest token, the feature level and the state of
 * each service. Every log implementation applies its entries here, on one thread.
 */
public final class AppliedState {

    private static final int HEAD_BYTES = 8;

    private final Services services;
    private final SortedMap<Integer, StateMachine> machines = new TreeMap<>();

    private CommandFilter filter = new CommandFilter();
    private volatile int featureLevel;
    private volatile int sessionService = -1;
    private volatile @Nullable SessionState sessions;
    private volatile Succession succession = new Succession(0, 0);
    private byte @Nullable [] initialApplication;

    /** Whether there is more state than that of the default state machine. Until then, a snapshot has no sections. */
    private boolean needsSections;

    /** The tokens of two consecutive leadership entries. */
    private record Succession(long previous, long token) {}

    /** Receives the outcome of each command that is not a duplicate. */
    public interface Results {

        void committed(Command command, long index, byte[] result);

        void stale(Command command, long newestToken);
    }

    /** Creates the state before the first entry. */
    public AppliedState(Services services) {
        this(services, Services.FIRST_LEVEL);
    }

    /** Creates the state of a log that has this feature level from its beginning. */
    public AppliedState(Services services, int featureLevel) {
        this.services = services;
        this.needsSections = featureLevel > Services.FIRST_LEVEL;
        if (services.application() != null) {
            machines.put(Services.APPLICATION, services.application());
        }
        startAllExcept(Set.of());
        setFeatureLevel(featureLevel);
    }

    public Services services() {
        return services;
    }

    /** Returns the state of the service that keeps sessions, or null if there is none. Thread-safe. */
    public @Nullable SessionState sessions() {
        return sessions;
    }

    /** Returns the id of the service that keeps sessions, or -1. Thread-safe. */
    public int sessionService() {
        return sessionService;
    }

    /** Returns the token of the leadership entry before this one, or 0 unless this one was applied last. Thread-safe. */
    public long tokenBefore(long token) {
        Succession latest = succession;
        return latest.token() == token ? latest.previous() : 0;
    }

    /** The feature level as of the last applied entry. Thread-safe. */
    public int featureLevel() {
        return featureLevel;
    }

    /**
     * Applies the next entry.
     *
     * @throws RuntimeException if a state machine fails, or the entry needs a newer release
     */
    public void apply(long index, LogEntry entry, Results results) {
        if (entry instanceof LeadershipEntry) {
            succession = new Succession(filter.newestToken(), index);
        }
        apply(index, entry, filter.judge(index, entry), results);
    }

    /** As {@link #apply}, for a log that never contains a command twice. Command identities are not retained. */
    public void applyUnique(long index, LogEntry entry, Results results) {
        apply(index, entry, filter.fence(index, entry), results);
    }

    private void apply(long index, LogEntry entry, CommandFilter.Verdict verdict, Results results) {
        if (entry instanceof Command command) {
            switch (verdict) {
                case APPLIED -> applyUnlessFenced(index, command, results);
                case STALE -> results.stale(command, filter.newestToken());
                case PASSED_OVER -> {}
            }
        } else {
            reportLeaderToken();
        }
    }

    private void reportLeaderToken() {
        for (StateMachine machine : machines.values()) {
            if (machine instanceof LeaderTokenAware aware) {
                aware.setLeaderToken(filter.newestToken());
            }
        }
    }

    private void applyUnlessFenced(long index, Command logged, Results results) {
        Command command = FencedCommand.unwrap(logged, sessions);
        if (command == null) {
            results.stale(logged, filter.newestToken());
        } else {
            results.committed(command, index, route(index, command));
        }
    }

    private byte[] route(long index, Command command) {
        int service = command.addressed() ? command.service() : services.ownerOfCommand(command.payload());
        needsSections |= service != services.defaultService();
        if (service == Services.FEATURE_LEVEL) {
            setFeatureLevel(Math.max(
                    featureLevel, supported(ByteBuffer.wrap(command.payload()).getInt())));
            return new byte[0];
        }
        return machine(service).apply(index, command.withoutAddress());
    }

    private void setFeatureLevel(int level) {
        for (StateMachine machine : machines.values()) {
            if (machine instanceof FeatureLevelAware aware) {
                aware.setFeatureLevel(level);
            }
        }
        featureLevel = level;
    }

    private int supported(int level) {
        if (level > services.supportedLevel()) {
            throw new IllegalStateException(
                    "The cluster is at feature level " + level + ", but this node supports only level "
                            + services.supportedLevel() + ". Start it with a newer release; its storage is intact");
        }
        return level;
    }

    private StateMachine machine(int service) {
        StateMachine machine = machines.get(service);
        if (machine == null) {
            throw new IllegalStateException("The cluster has data of "
                    + (service == Services.APPLICATION ? "a custom StateMachine" : "service " + service)
                    + ", which this node lacks. Start it with the application that wrote the data");
        }
        return machine;
    }

    boolean isSettled(ProposalId id) {
        return filter.isSettled(id);
    }

    /**
     * The checksums to compare at an index. That of the application stays separate, because it may be 0 on some nodes.
     *
     * @param entries the checksum of the latest entries, 0 if unknown
     */
    Fingerprint fingerprint(long index, long entries) {
        if (featureLevel == Services.FIRST_LEVEL) {
            return new Fingerprint(
                    index,
                    entries,
                    needsSections ? 0 : machine(services.defaultService()).fingerprint());
        }
        long builtIn = 0;
        for (Service service : services.builtIn()) {
            builtIn += Long.rotateLeft(machine(service.id()).fingerprint(), service.id());
        }
        StateMachine application = services.application();
        return new Fingerprint(
                index, entries == 0 ? 0 : entries + builtIn, application == null ? 0 : application.fingerprint());
    }

    /** Captures the whole state. Its bytes do not depend on the index under which they are stored. */
    public StateMachine.Snapshot snapshot() {
        byte[] header = filter.toBytes(needsSections ? CommandFilter.SECTIONS_FORMAT : CommandFilter.SINGLE_FORMAT);
        StateMachine.Snapshot body =
                needsSections ? sections() : machine(services.defaultService()).snapshot();
        return target -> {
            target.write(header);
            body.writeTo(target);
        };
    }

    private StateMachine.Snapshot sections() {
        int level = featureLevel;
        SortedMap<Integer, StateMachine.Snapshot> sections = new TreeMap<>();
        machines.forEach((service, machine) -> sections.put(service, machine.snapshot()));
        return target -> {
            DataOutputStream data = new DataOutputStream(target);
            data.writeInt(level);
            data.writeByte(sections.size());
            for (Map.Entry<Integer, StateMachine.Snapshot> section : sections.entrySet()) {
                data.writeByte(section.getKey());
                SnapshotSection.write(section.getValue(), data);
            }
        };
    }

    /** Replaces the whole state with a {@linkplain #snapshot snapshot}. */
    public void restore(InputStream snapshot) throws IOException {
        PushbackInputStream source = new PushbackInputStream(snapshot, HEAD_BYTES);
        byte[] header = peek(source);
        filter = CommandFilter.readFrom(new DataInputStream(source));
        if (header[0] == CommandFilter.SECTIONS_FORMAT) {
            restoreSections(new DataInputStream(source));
            return;
        }
        int owner = services.ownerOfSnapshot(peek(source));
        machine(owner).restore(source);
        resetAllExcept(Set.of(owner));
        needsSections = owner != services.defaultService();
        setFeatureLevel(Services.FIRST_LEVEL);
        reportLeaderToken();
    }

    private void restoreSections(DataInputStream source) throws IOException {
        int level = supported(source.readInt());
        Set<Integer> restored = new TreeSet<>();
        for (int left = source.readUnsignedByte(); left > 0; left--) {
            int service = source.readUnsignedByte();
            SnapshotSection.read(source, machine(service));
            restored.add(service);
        }
        resetAllExcept(restored);
        needsSections = true;
        setFeatureLevel(level);
        reportLeaderToken();
    }

    /**
     * Keeps the initial state of the application's state machine, for a log that can return to a snapshot from before that
     * state machine was added. Must be called before anything is applied or restored.
     */
    public void keepInitialState() throws IOException {
        StateMachine application = services.application();
        if (application != null) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            application.snapshot().writeTo(bytes);
            initialApplication = bytes.toByteArray();
        }
    }

    private void resetAllExcept(Set<Integer> restored) throws IOException {
        if (initialApplication != null && !restored.contains(Services.APPLICATION)) {
            machine(Services.APPLICATION).restore(new ByteArrayInputStream(initialApplication));
        }
        startAllExcept(restored);
    }

    private void startAllExcept(Set<Integer> restored) {
        for (Service service : services.builtIn()) {
            if (!restored.contains(service.id())) {
                StateMachine machine = service.start();
                machines.put(service.id(), machine);
                if (machine instanceof SessionState state) {
                    sessionService = service.id();
                    sessions = state;
                }
            }
        }
    }

    private static byte[] peek(PushbackInputStream source) throws IOException {
        byte[] head = source.readNBytes(HEAD_BYTES);
        source.unread(head);
        return head;
    }
}
