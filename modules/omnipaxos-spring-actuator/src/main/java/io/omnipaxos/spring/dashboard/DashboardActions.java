package io.omnipaxos.spring.dashboard;

import io.omnipaxos.spring.actuate.ActionDescription;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;

/** What the page may ask of the node. A bean exists only where the endpoint's write operations are permitted. */
@FunctionalInterface
public interface DashboardActions {

    /**
     * Blocks until the action is done, or for as long as the endpoint waits.
     *
     * @param action as the endpoint names it
     * @param to the node that is to lead, or the job; null where the action has none
     */
    ResponseEntity<ActionDescription> act(String action, @Nullable String to);
}
