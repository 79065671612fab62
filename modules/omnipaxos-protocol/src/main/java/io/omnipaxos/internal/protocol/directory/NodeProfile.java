package io.omnipaxos.internal.protocol.directory;

import org.jspecify.annotations.Nullable;

/**
 * What a process announces about itself. Its texts are only displayed, so unprintable and excess characters are dropped.
 *
 * <p>Among peers it is part of an announcement. In database mode its first five fields end the entry that opens a session,
 * which a replica repeats when another session opens.
 *
 * @param applicationVersion empty if it is unknown
 * @param incarnation differs between processes that have the same pid
 * @param uptimeMillis when this profile was created. Unlike a start time, it does not depend on synchronized clocks
 * @param lastChoice whether the node should lead only if no other can
 * @param membership announced only among peers, or null
 */
public record NodeProfile(
        String name,
        String applicationVersion,
        long incarnation,
        long uptimeMillis,
        boolean lastChoice,
        @Nullable MembershipReport membership) {

    /** The maximum length of a name or version, in code points. */
    public static final int MAX_LENGTH = 100;

    /** A century, which keeps calculations from overflowing. */
    private static final long MAX_UPTIME_MILLIS = 100L * 365 * 24 * 3_600_000;

    public NodeProfile {
        name = displayable(name);
        applicationVersion = displayable(applicationVersion);
        uptimeMillis = Math.clamp(uptimeMillis, 0, MAX_UPTIME_MILLIS);
    }

    public NodeProfile(String name, String applicationVersion, long incarnation, long uptimeMillis) {
        this(name, applicationVersion, incarnation, uptimeMillis, false, null);
    }

    public NodeProfile with(MembershipReport report) {
        return new NodeProfile(name, applicationVersion, incarnation, uptimeMillis, lastChoice, report);
    }

    /** Returns the part of the text that fits into one line of a log. */
    public static String displayable(String text) {
        return text.codePoints()
                .filter(NodeProfile::isPrintable)
                .limit(MAX_LENGTH)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static boolean isPrintable(int codePoint) {
        int type = Character.getType(codePoint);
        return type != Character.CONTROL
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR
                && type != Character.SURROGATE;
    }
}
