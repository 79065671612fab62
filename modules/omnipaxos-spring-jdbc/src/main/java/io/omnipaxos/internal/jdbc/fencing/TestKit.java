package io.omnipaxos.internal.jdbc.fencing;

/**
 * A bean that marks the context of a test, which may share its database with a running application.
 *
 * @param replacesLog whether the log is in memory regardless of the properties
 */
public record TestKit(boolean replacesLog) {

    public static final String BEAN_NAME = "omniPaxosTestKit";
}
