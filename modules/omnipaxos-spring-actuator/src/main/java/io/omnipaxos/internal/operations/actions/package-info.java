/** What all write actions of the endpoint and the live view have in common. Not part of the public API. */
@NullMarked
package io.omnipaxos.internal.operations.actions;

import org.jspecify.annotations.NullMarked;
