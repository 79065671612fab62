package io.omnipaxos.internal.protocol.directory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the members, and the nodes that left most recently, have announced about themselves. Names, versions and start times are only
 * displayed. Whether a node is the last choice as a leader affects no safety property. Thread-safe.
 */
public final class NodeDirectory {

    /** For a node without a name, which announces and remembers nothing. */
    public static final NodeDirectory NONE = new NodeDirectory(0, "", "", 0, () -> 0, () -> 0);

    static final int MAX_DEPARTED = 256;

    private static final long CLOCK_STEP_MILLIS = 1000;
    private static final Pattern NODE = Pattern.compile("(?<=\\b[Nn]ode )\\d{1,18}\\b(?! \\()");
    private static final Pattern HOST_AND_PORT = Pattern.compile("://([^/?#]+)");

    private final long ownPid;
    private final Entry own = new Entry();
    private final LongSupplier wallMillis;
    private final LongSupplier monotonicMillis;

    /** The other nodes, in the order in which they were first seen or left. */
    private final Map<Long, Entry> others = new LinkedHashMap<>();

    private Set<Long> members = Set.of();
    private long wallOffset;
    private boolean ownLastChoice;
    private volatile boolean onStandby;

    private static final class Entry {

        private @Nullable NodeProfile profile;
        private @Nullable String libraryVersion;
        private String address = "";

        /** On the local monotonic clock. */
        private long startedMillis;

        String name() {
            return profile == null || profile.name().isEmpty() ? address : profile.name();
        }
    }

    /**
     * Creates the directory of the local node.
     *
     * @param applicationVersion empty if it is unknown
     */
    public NodeDirectory(long pid, String name, String applicationVersion, long startedAtMillis) {
        this(
                pid,
                name,
                applicationVersion,
                startedAtMillis,
                System::currentTimeMillis,
                () -> Math.floorDiv(System.nanoTime(), 1_000_000));
    }

    /** Creates a directory with other clocks. */
    public NodeDirectory(
            long pid,
            String name,
            String applicationVersion,
            long startedAtMillis,
            LongSupplier wallMillis,
            LongSupplier monotonicMillis) {
        this.ownPid = pid;
        this.wallMillis = wallMillis;
        this.monotonicMillis = monotonicMillis;
        this.wallOffset = wallMillis.getAsLong() - monotonicMillis.getAsLong();
        own.profile = name.isEmpty() ? null : new NodeProfile(name, applicationVersion, startedAtMillis, 0);
        own.libraryVersion = LibraryVersion.VALUE;
        own.startedMillis = startedAtMillis - wallOffset;
    }

    /** Returns the name of the local node, which is empty for {@link #NONE}. */
    public String ownName() {
        return own.name();
    }

    /** Returns the local node. */
    public synchronized NodeInfo self() {
        return info(ownPid, own);
    }

    /**
     * Returns the local node and the other members, by pid: the nodes of the configuration, whether reachable or not, or in
     * database mode those with an open session.
     */
    public synchronized List<NodeInfo> members() {
        Set<Long> pids = new TreeSet<>(members);
        pids.add(ownPid);
        return pids.stream().map(pid -> info(pid, entry(pid))).toList();
    }

    /** Returns the remembered nodes that are not members, the most recent last. */
    public synchronized List<NodeInfo> departed() {
        return departedPids().stream().map(pid -> info(pid, entry(pid))).toList();
    }

    /** Returns a member or a remembered node. */
    public synchronized Optional<NodeInfo> find(long pid) {
        return pid == ownPid || others.containsKey(pid) ? Optional.of(info(pid, entry(pid))) : Optional.empty();
    }

    /** Returns how messages refer to a node: {@code 2 (orders-1)}, or the number alone if the name is unknown. */
    public synchronized String label(long pid) {
        return label(pid, entry(pid).name());
    }

    /** Returns the label for a name from another source, such as a run record. */
    public static String label(long pid, @Nullable String name) {
        return name == null || name.isEmpty() ? Long.toString(pid) : pid + " (" + name + ")";
    }

    /** Labels each {@code node 2} in a message. The message must not contain users' text, such as a key. */
    public String withNames(String message) {
        return NODE.matcher(message).replaceAll(pid -> Matcher.quoteReplacement(label(Long.parseLong(pid.group()))));
    }

    /** Returns what the local node announces now, or null if it has no name. */
    public synchronized @Nullable NodeProfile ownProfile() {
        NodeProfile profile = own.profile;
        return profile == null
                ? null
                : new NodeProfile(
                        profile.name(),
                        profile.applicationVersion(),
                        profile.incarnation(),
                        monotonicMillis.getAsLong() - own.startedMillis,
                        ownLastChoice,
                        null);
    }

    /** Sets what the local node announces as {@link NodeProfile#lastChoice}. */
    public synchronized void setLastChoice(boolean lastChoice) {
        ownLastChoice = lastChoice && own.profile != null;
    }

    public void setOnStandby(boolean standby) {
        onStandby = standby;
    }

    /** Returns whether an operator has put the local node on standby. */
    public boolean isOnStandby() {
        return onStandby;
    }

    /** Returns the number that distinguishes the current process of a node from its earlier ones, or 0 if it has not announced itself. */
    public synchronized long incarnation(long pid) {
        NodeProfile profile = entry(pid).profile;
        return profile == null ? 0 : profile.incarnation();
    }

    /** Returns whether a node, which may be the local one, announces that it is the last choice. */
    public synchronized boolean isLastChoice(long pid) {
        if (pid == ownPid) {
            return ownLastChoice;
        }
        NodeProfile profile = entry(pid).profile;
        return profile != null && profile.lastChoice();
    }

    /**
     * Returns whether any other member has announced itself, and not as the last choice. That is assumed until the first announcement,
     * which can arrive after a starting node has applied for its names.
     */
    public synchronized boolean hasEligiblePeer() {
        return members.stream()
                .anyMatch(pid ->
                        pid != ownPid && (others.isEmpty() || (entry(pid).profile != null && !isLastChoice(pid))));
    }

    /**
     * Records an announcement, which may be late or repeated.
     *
     * @param url the node's advertised URL, or empty
     * @param profile null if the node announces none
     */
    public synchronized void announced(long pid, String libraryVersion, String url, @Nullable NodeProfile profile) {
        if (own.profile == null || pid == ownPid) {
            return;
        }
        boolean isNew = !others.containsKey(pid);
        Entry entry = others.computeIfAbsent(pid, unknown -> new Entry());
        if (profile != null) {
            // An announcement is never early, so the earliest start that follows from one is the most accurate.
            long started = monotonicMillis.getAsLong() - profile.uptimeMillis();
            boolean sameProcess = entry.profile != null && entry.profile.incarnation() == profile.incarnation();
            entry.startedMillis = sameProcess ? Math.min(entry.startedMillis, started) : started;
        }
        entry.profile = profile;
        entry.libraryVersion = NodeProfile.displayable(libraryVersion);
        Matcher address = HOST_AND_PORT.matcher(url);
        entry.address = address.find() ? NodeProfile.displayable(address.group(1)) : "";
        if (isNew) {
            forgetOldest();
        }
    }

    /** Records the current members. */
    public synchronized void setMembers(Collection<Long> pids) {
        if (own.profile == null || (members.size() == pids.size() && members.containsAll(pids))) {
            return;
        }
        for (long pid : members) {
            Entry departing = pids.contains(pid) ? null : others.remove(pid);
            if (departing != null) {
                others.put(pid, departing);
            }
        }
        members = new TreeSet<>(pids);
        forgetOldest();
    }

    private void forgetOldest() {
        List<Long> departed = departedPids();
        departed.subList(0, Math.max(0, departed.size() - MAX_DEPARTED)).forEach(others::remove);
    }

    private List<Long> departedPids() {
        List<Long> pids = new ArrayList<>(others.keySet());
        pids.removeAll(members);
        return pids;
    }

    private Entry entry(long pid) {
        return pid == ownPid ? own : others.getOrDefault(pid, new Entry());
    }

    private NodeInfo info(long pid, Entry entry) {
        NodeProfile profile = entry.profile;
        return new NodeInfo(
                pid,
                entry.name().isEmpty() ? Long.toString(pid) : entry.name(),
                profile == null || profile.applicationVersion().isEmpty() ? null : profile.applicationVersion(),
                entry.libraryVersion,
                profile != null && (pid == ownPid || members.contains(pid)) ? toInstant(entry.startedMillis) : null);
    }

    /** Follows steps of the wall clock, but not the jitter between two readings. */
    private Instant toInstant(long monotonic) {
        long offset = wallMillis.getAsLong() - monotonicMillis.getAsLong();
        if (Math.abs(offset - wallOffset) > CLOCK_STEP_MILLIS) {
            wallOffset = offset;
        }
        return Instant.ofEpochMilli(monotonic + wallOffset);
    }
}
