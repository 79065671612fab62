/**
 * Fenced locks for keys that are known only at run time.
 */
@NullMarked
package io.omnipaxos.lock;

import org.jspecify.annotations.NullMarked;
