/** JUnit tests that every storage must pass. Extend {@link io.omnipaxos.storage.contract.StorageContract}. */
@NullMarked
package io.omnipaxos.storage.contract;

import org.jspecify.annotations.NullMarked;
