/** Work that runs once in the cluster: a lock for each id, and a record in a reserved replicated map. */
@NullMarked
package io.omnipaxos.internal.spring.once;

import org.jspecify.annotations.NullMarked;
