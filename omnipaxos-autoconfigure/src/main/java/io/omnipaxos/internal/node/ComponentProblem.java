package io.omnipaxos.internal.node;

/**
 * A leader-only component that is not running although this node holds its leadership.
 *
 * @param failures how often it has failed in a row; 0 if it was stopped deliberately
 */
public record ComponentProblem(String description, int failures) {}
