/** Composes the text of log and error messages. Not part of the public API. */
@NullMarked
package io.omnipaxos.internal.support.prose;

import org.jspecify.annotations.NullMarked;
