package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.internal.spring.once.RunOnceRecords;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.actuate.ActionDescription;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An operator's request to forget an id of run-once work, which any node accepts. */
final class RunOnceAction {

    private static final String ACTION = "forget-run-once";

    private RunOnceAction() {}

    /** An id in another action is a mistake too: the operator expects that only this id is affected. */
    static boolean concerns(@Nullable String action, @Nullable String id) {
        return ACTION.equals(action) || id != null;
    }

    static CompletableFuture<ActionDescription> begin(
            @Nullable RunOnceRecords records, @Nullable String action, @Nullable String id)
            throws ActionRefusedException {
        if (!ACTION.equals(action) || id == null || id.isEmpty()) {
            throw new ActionRefusedException(
                    400,
                    "write forget-run-once and the id, as in {\"action\":\"forget-run-once\",\"id\":\"seed-1.4\"}");
        }
        String shown = "'" + ActionParameters.shortened(id) + "'";
        try {
            if (records != null && records.forget(id)) {
                return CompletableFuture.completedFuture(ActionDescription.done(
                        ACTION, "the id " + shown + " is forgotten; its next call runs the work again"));
            }
        } catch (AppendException | IllegalArgumentException failure) {
            return CompletableFuture.failedFuture(failure);
        }
        throw new ActionRefusedException(
                404, "there is no id " + shown + "; GET /run-once below this endpoint lists the ids");
    }
}
