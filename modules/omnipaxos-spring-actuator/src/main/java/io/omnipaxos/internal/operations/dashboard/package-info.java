/** The data and the actions of the live view. Not part of the public API. */
@NullMarked
package io.omnipaxos.internal.operations.dashboard;

import org.jspecify.annotations.NullMarked;
