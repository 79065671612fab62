package io.omnipaxos.internal.operations.actions;

import org.jspecify.annotations.Nullable;

/**
 * Where the live view sends its actions. A node cannot tell whether a client of the page may use the endpoint, because a port, a proxy or
 * any filter can restrict it. So the browser calls the endpoint itself, unless the application has opted in to direct actions.
 */
public interface ActionRoute {

    /** The remedy, for the startup warning and for a refusal. */
    String OPT_IN = "restrict /omnipaxos-dashboard/** to operators, and set omnipaxos.dashboard.direct-actions=true";

    /** Whether the routes of the page perform actions for every client that reaches them. */
    default boolean isDirect() {
        return true;
    }

    /** The URL of the endpoint relative to the page, or null if the page's port does not serve the endpoint. */
    default @Nullable String endpointUrl() {
        return null;
    }

    /** Whether the page can send actions at all. */
    default boolean isAvailable() {
        return isDirect() || endpointUrl() != null;
    }
}
