/**
 * Runs listener containers and other lifecycle components only on the node that holds a leadership. Also has the code that the
 * adapters for ShedLock and Spring Integration share.
 */
@NullMarked
package io.omnipaxos.internal.integration.adapters;

import org.jspecify.annotations.NullMarked;
