package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.spring.node.StorageFactory;

/**
 * Opens a storage that no second process can use while its owner holds an extended lease. An application's own storage may pass
 * to another process after one ordinary lease, so its node never extends the lease.
 */
interface BuiltInStorageFactory extends StorageFactory {}
