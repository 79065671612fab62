package io.omnipaxos.internal.spring.transaction;

/** A transaction callback that runs none of the application's code, so a lock may end before it is called. */
public interface OwnCallback {}
