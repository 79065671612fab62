package io.omnipaxos.spring;

/**
 * A problem that prevents the application from starting.
 *
 * @param description what is wrong, and where
 * @param action how to fix it
 */
public record StartupFault(String description, String action) {}
