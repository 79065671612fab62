/** Random operations on a storage, and a model of their results. */
@NullMarked
package io.omnipaxos.internal.log.contract;

import org.jspecify.annotations.NullMarked;
