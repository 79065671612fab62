/** The version of this library. Not API. */
@NullMarked
package io.omnipaxos.internal.version;

import org.jspecify.annotations.NullMarked;
