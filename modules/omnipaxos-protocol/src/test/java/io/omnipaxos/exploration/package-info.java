/**
 * Runs real replicas through every schedule of a few disturbances, in virtual time.
 *
 * <p>Begin with {@code Search}, which enumerates {@code Schedule}s of the disturbances in {@code Kind}. A {@code Cluster} is one
 * state of the model. Its {@code Observer}s check safety at every step, and {@code Liveness} ends each schedule. The observers see only
 * what a host sees: effects, messages, disks and clocks. Most of them check a premise of the safety argument rather than its
 * conclusion, because a broken premise shows after fewer disturbances.
 *
 * <p>This module's README states what the searches cover.
 */
@NullMarked
package io.omnipaxos.exploration;

import org.jspecify.annotations.NullMarked;
