/** Runs the {@code @WhileLeader} methods, and reports their state. Not API. */
@NullMarked
package io.omnipaxos.internal.tasks;

import org.jspecify.annotations.NullMarked;
