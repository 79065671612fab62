/** Lets the leader-only work of a bean wait for that bean's elected callbacks. */
@NullMarked
package io.omnipaxos.internal.preparation;

import org.jspecify.annotations.NullMarked;
