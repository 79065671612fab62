/** The heap that replicated state may use. */
@NullMarked
package io.omnipaxos.internal.support.heap;

import org.jspecify.annotations.NullMarked;
