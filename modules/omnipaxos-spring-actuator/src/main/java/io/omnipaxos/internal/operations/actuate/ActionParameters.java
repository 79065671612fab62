package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.http.protocol.BaseUrl;
import io.omnipaxos.node.ReconfigurationRequest;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * Reads the parameters of actions, which come as text, and says of what is wrong what to write instead.
 *
 * @param from the node that must lead for a resignation or a transfer
 * @param to the successor of a transfer
 * @param nodes the pids of all next members, separated by commas
 * @param urls base URLs by pid, as in {@code 4=http://10.0.0.4:8080}, separated by commas
 * @param readQuorumSize of the next configuration
 * @param writeQuorumSize of the next configuration
 * @param configurationId of the configuration that is to be changed
 */
record ActionParameters(
        @Nullable String from,
        @Nullable String to,
        @Nullable String nodes,
        @Nullable String urls,
        @Nullable String readQuorumSize,
        @Nullable String writeQuorumSize,
        @Nullable String configurationId) {

    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");
    private static final Pattern SIZE = Pattern.compile("[1-9][0-9]{0,4}");
    private static final String SEPARATORS = ", \t\r\n";

    /** Returns null if the action applies to any leader. An empty value is refused, because it usually comes from an unset variable. */
    @Nullable
    Long expectedLeader() throws ActionRefusedException {
        return from == null ? null : number("from", from, "write the pid of the node that must lead, or omit it");
    }

    long successor() throws ActionRefusedException {
        return number("to", to, "write the pid of the node that should lead, as in {\"action\":\"transfer\",\"to\":2}");
    }

    ReconfigurationRequest reconfiguration() throws ActionRefusedException {
        SortedSet<Long> members = members();
        long id = configurationId == null
                ? 0
                : number("configurationId", configurationId, "write the id of the current configuration");
        try {
            return new ReconfigurationRequest(members, quorums(members.size()), addresses(members), id);
        } catch (IllegalArgumentException impossible) {
            throw new ActionRefusedException(400, String.valueOf(impossible.getMessage()));
        }
    }

    private SortedSet<Long> members() throws ActionRefusedException {
        String example = "write the pids of all members of the next configuration, including those that stay, as in"
                + " {\"action\":\"reconfigure\",\"nodes\":\"1,2,4\",\"urls\":\"4=http://10.0.0.4:8080\"}";
        SortedSet<Long> members = new TreeSet<>();
        for (String pid : StringUtils.tokenizeToStringArray(nodes, SEPARATORS)) {
            if (!members.add(number("nodes", pid, example))) {
                throw new ActionRefusedException(400, "nodes names node " + pid + " twice: " + example);
            }
        }
        if (members.isEmpty()) {
            throw new ActionRefusedException(400, "nodes is missing: " + example);
        }
        return members;
    }

    private SortedMap<Long, String> addresses(SortedSet<Long> members) throws ActionRefusedException {
        SortedMap<Long, String> addresses = new TreeMap<>();
        String example = "write base URLs by pid, as in 4=http://10.0.0.4:8080,5=http://10.0.0.5:8080";
        for (String entry : StringUtils.tokenizeToStringArray(urls, SEPARATORS)) {
            String[] parts = entry.split("=", 2);
            if (parts.length < 2) {
                throw new ActionRefusedException(400, "urls has " + shown(entry) + ": " + example);
            }
            long pid = number("urls", parts[0], example);
            String fault = BaseUrl.fault(parts[1]);
            if (fault != null) {
                throw new ActionRefusedException(400, "the URL of node " + pid + ", " + shown(parts[1]) + ", " + fault);
            }
            if (!members.contains(pid)) {
                throw new ActionRefusedException(
                        400, "urls names node " + pid + ", which is not among the nodes " + members);
            }
            addresses.put(pid, parts[1]);
        }
        return addresses;
    }

    private @Nullable Quorums quorums(int members) throws ActionRefusedException {
        if (readQuorumSize == null && writeQuorumSize == null) {
            return null;
        }
        Quorums majorities = Quorums.majority(members);
        return new Quorums(
                members,
                Objects.requireNonNullElse(size("readQuorumSize", readQuorumSize), majorities.read()),
                Objects.requireNonNullElse(size("writeQuorumSize", writeQuorumSize), majorities.write()));
    }

    private static @Nullable Integer size(String name, @Nullable String text) throws ActionRefusedException {
        if (text == null) {
            return null;
        }
        if (!SIZE.matcher(text.strip()).matches()) {
            throw new ActionRefusedException(
                    400, name + " is " + shown(text) + ": write a number of nodes, or leave it out for the majority");
        }
        return Integer.valueOf(text.strip());
    }

    static long number(String name, @Nullable String text, String advice) throws ActionRefusedException {
        if (text == null || text.isBlank()) {
            throw new ActionRefusedException(400, name + " is missing: " + advice);
        }
        if (!NUMBER.matcher(text.strip()).matches()) {
            throw new ActionRefusedException(
                    400, name + " has " + shown(text) + ", which is not a positive number: " + advice);
        }
        return Long.parseLong(text.strip());
    }

    /** As much of it as a person reads, on one line. */
    static String shortened(String text) {
        return text.substring(0, Math.min(60, text.length())).replaceAll("\\p{Cntrl}", " ");
    }

    /** What was sent, on one line, and not all of it if it is long. */
    private static String shown(String text) {
        return "'" + shortened(text) + "'";
    }
}
