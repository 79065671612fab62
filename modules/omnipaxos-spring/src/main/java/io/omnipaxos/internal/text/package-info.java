/** Text that is safe to log. Not part of the public API. */
@NullMarked
package io.omnipaxos.internal.text;

import org.jspecify.annotations.NullMarked;
