package io.omnipaxos.internal.operations.dashboard;

import io.omnipaxos.internal.operations.actuate.NodeDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the page shows.
 *
 * @param at this machine's wall clock, as the times in the description are
 * @param leaseMillis how long a lease holds that has just been renewed
 * @param writable whether the page may ask for a change of leader
 * @param page where the address of a node has this page
 * @param work the leader-only work that is running, in words
 * @param node as the endpoint describes it, null before its first start
 */
record DashboardState(
        String at,
        long leaseMillis,
        boolean writable,
        String page,
        List<String> work,
        @Nullable NodeDescription node) {}
