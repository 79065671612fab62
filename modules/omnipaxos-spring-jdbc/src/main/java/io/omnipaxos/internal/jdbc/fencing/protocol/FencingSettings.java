package io.omnipaxos.internal.jdbc.fencing.protocol;

import io.omnipaxos.internal.spring.call.FencedMethod;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a context fences its transactions.
 *
 * @param configuredId the value of {@code omnipaxos.cluster-id}
 * @param application the name of the application if that is the default id, and otherwise null
 * @param rowOwner supplies the {@link #clusterId}, which is known only once the node's beans exist
 * @param allMethods true to fence all methods strictly, false to fence only those that ask for it, and null for the default
 * @param table goes into SQL as it is
 * @param createsTable whether a missing table is created in the database with this URL
 * @param tokensRestart whether tokens begin anew when the application starts, because nothing keeps the log
 * @param isAlone whether this node can have no successor, and so needs no table by default
 * @param hasEnded whether the assignment of a name's token is known to have ended for good
 */
public record FencingSettings(
        String configuredId,
        @Nullable String application,
        Supplier<String> rowOwner,
        @Nullable Boolean allMethods,
        String table,
        Predicate<String> createsTable,
        BooleanSupplier tokensRestart,
        BooleanSupplier isAlone,
        LongPredicate hasEnded,
        LockState locks) {

    public static final String DEFAULT_TABLE = "omnipaxos_fence";

    /** The width of the column {@code cluster_id}. */
    private static final int MAX_ID_LENGTH = 63;

    /** How the transactions of one leadership or lock of a method are fenced. */
    public enum Mode {
        OFF,
        /** Refuses only the commit of a former holder's call, and checks the lease where no row can be verified. */
        DEFAULT,
        /** Also refuses what it cannot fence, stopped runs, and the tasks that outlive a lock. */
        STRICT
    }

    /**
     * Returns how a method is fenced.
     *
     * @param isRequested whether the annotation has {@code fenced = true}
     */
    public Mode modeOf(FencedMethod method, boolean isRequested) {
        if (isRequested) {
            return Mode.STRICT;
        }
        if (method.isUnfenced() || Boolean.FALSE.equals(allMethods)) {
            return Mode.OFF;
        }
        return allMethods == null ? Mode.DEFAULT : Mode.STRICT;
    }

    public boolean isStrict(FencedMethod method) {
        return modeOf(method, method.isExplicit()) == Mode.STRICT;
    }

    /** Returns the id under which the rows of this context are stored. */
    public String clusterId() {
        return rowOwner.get();
    }

    /** Returns the id under which committed times are stored. Only those of tests are separate, because they are no real work. */
    public String timesId() {
        String id = clusterId();
        return id.endsWith(".test") ? id : configuredId;
    }

    /** Returns an id for the rows of a log that no real cluster shares. A real cluster's id has no dot. */
    public static String separateId(String clusterId, String purpose) {
        String id = clusterId + "." + purpose;
        if (id.length() <= MAX_ID_LENGTH) {
            return id;
        }
        String suffix = ".%08x.%s".formatted(clusterId.hashCode(), purpose);
        return clusterId.substring(0, MAX_ID_LENGTH - suffix.length()) + suffix;
    }
}
