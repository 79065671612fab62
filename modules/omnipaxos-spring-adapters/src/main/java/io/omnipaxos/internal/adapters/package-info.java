/** Code that the adapters for ShedLock and Spring Integration share. */
@NullMarked
package io.omnipaxos.internal.adapters;

import org.jspecify.annotations.NullMarked;
