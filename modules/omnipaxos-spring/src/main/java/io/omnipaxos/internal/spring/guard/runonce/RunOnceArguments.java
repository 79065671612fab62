package io.omnipaxos.internal.spring.guard.runonce;

import java.util.Arrays;
import java.util.EventObject;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;

/** Warns of a run-once method that is called for several things, such as tenants, of which only the first gets its work. Thread-safe. */
final class RunOnceArguments {

    private static final Logger LOGGER = LoggerFactory.getLogger(RunOnceArguments.class);

    private final Map<String, Integer> firstHashes = new ConcurrentHashMap<>();
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final Set<String> repeated = ConcurrentHashMap.newKeySet();

    /** @param hasTenants whether a thread can select a tenant without an argument */
    void check(RunOnceMethod method, @Nullable Object[] arguments, BooleanSupplier hasTenants) {
        int hash = Arrays.stream(arguments)
                .filter(Objects::nonNull)
                .filter(argument -> !(argument instanceof EventObject))
                .mapToInt(RunOnceArguments::hash)
                .reduce(0, (sum, next) -> 31 * sum + next);
        Integer first = firstHashes.putIfAbsent(method.id(), hash);
        if (first != null && first != hash) {
            warn(method, "with different arguments", "argument, such as a tenant");
        } else if (first != null && repeated.add(method.id()) && hasTenants.getAsBoolean()) {
            warn(method, "again in an application with several tenants", "tenant");
        }
    }

    private void warn(RunOnceMethod method, String how, String unit) {
        if (reported.add(method.id())) {
            LOGGER.warn(
                    "The @RunOnce method {} is called {}, but its id '{}' runs only once in all. To run it once for each {},"
                            + " use RunOnceTasks with an id for each",
                    method.candidate().description(),
                    how,
                    method.id(),
                    unit);
        }
    }

    /** The {@code hashCode} of an entity could load it. */
    private static int hash(Object argument) {
        return BeanUtils.isSimpleValueType(argument.getClass())
                ? argument.hashCode()
                : System.identityHashCode(argument);
    }
}
