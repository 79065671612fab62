package io.omnipaxos.internal.autoconfigure.members;

import io.omnipaxos.internal.http.protocol.BaseUrl;
import java.net.URI;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A base URL with a placeholder for the number of a member. */
record UrlPattern(String text) {

    private static final String PID = "{pid}";
    private static final String ORDINAL = "{ordinal}";
    private static final Pattern NUMBERED_HOST = Pattern.compile("[^/]*//([^./:{]*)(\\{pid}|\\{ordinal})([^./:{]*).*");

    /** Returns what is wrong with the pattern, or null. */
    @Nullable
    String fault(int members) {
        if (!text.contains(PID) && !text.contains(ORDINAL)) {
            return "has neither {pid} nor {ordinal}";
        }
        String fault = BaseUrl.fault(expand(1));
        return fault != null ? fault : BaseUrl.fault(expand(members));
    }

    URI url(long pid) {
        return URI.create(expand(pid));
    }

    private String expand(long pid) {
        return text.replace(PID, Long.toString(pid)).replace(ORDINAL, Long.toString(pid - 1));
    }

    /** Returns the pid whose URL begins with a host name. */
    OptionalLong pidOf(String hostName) {
        Matcher host = NUMBERED_HOST.matcher(text);
        if (!host.matches()) {
            return OptionalLong.empty();
        }
        Matcher name = Pattern.compile(
                        Pattern.quote(host.group(1)) + "(0|[1-9]\\d{0,8})" + Pattern.quote(host.group(3)),
                        Pattern.CASE_INSENSITIVE)
                .matcher(hostName);
        return name.matches()
                ? OptionalLong.of(Long.parseLong(name.group(1)) + (host.group(2).equals(PID) ? 0 : 1))
                : OptionalLong.empty();
    }
}
