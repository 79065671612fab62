package io.omnipaxos.internal.spring.candidacy;

/**
 * Decides from health checks and an operator's standby whether a node is a candidate. Time is counted in check intervals, so a pause of the process does
 * not make it unhealthy. Not thread-safe.
 */
final class StepAsidePolicy {

    /** The result of an interval. */
    enum Check {
        PASSED,
        FAILED,
        /** The check is still running. */
        PENDING
    }

    /** The leader that this node knows. */
    enum Leader {
        THIS_NODE,
        ANOTHER_NODE,
        NONE
    }

    /** What the node does until the next interval. */
    enum Decision {
        CANDIDATE,
        NO_CANDIDATE,
        /** Keeps leading, but hands over if another node is a candidate. */
        OFFER_LEADERSHIP
    }

    private final int failureThreshold;
    private final int successThreshold;
    private final long grace;

    private boolean healthy = true;
    private boolean standby;

    /** Whether the node has led since its standby began. One that leads as a last resort would hand over to another such node. */
    private boolean leaves;

    private long sincePassed;
    private long passed;
    private Leader leader = Leader.NONE;

    /** Intervals in which the node stepped aside and the leader did not change. */
    private long unchanged;

    /**
     * @param grace intervals in which a healthy node can take over, and in which other unhealthy nodes withdraw
     */
    StepAsidePolicy(int failureThreshold, int successThreshold, long grace) {
        this.failureThreshold = failureThreshold;
        this.successThreshold = successThreshold;
        this.grace = grace;
    }

    boolean isHealthy() {
        return healthy;
    }

    void setStandby(boolean onStandby) {
        leaves = onStandby && (leaves || !standby);
        standby = onStandby;
    }

    boolean stepsAside() {
        return standby || !healthy;
    }

    Decision next(Check check, Leader known) {
        count(check);
        unchanged = !stepsAside() ? 0 : known == leader ? unchanged + 1 : 1;
        leader = known;
        leaves &= known == Leader.THIS_NODE;
        if (!stepsAside()) {
            return Decision.CANDIDATE;
        }
        return switch (known) {
            // When a shared dependency fails, the others withdraw during the grace, and the leadership stays here.
            case THIS_NODE -> leaves || unchanged > grace ? Decision.OFFER_LEADERSHIP : Decision.CANDIDATE;
            case ANOTHER_NODE -> Decision.NO_CANDIDATE;
            case NONE -> unchanged > grace ? Decision.CANDIDATE : Decision.NO_CANDIDATE;
        };
    }

    private void count(Check check) {
        sincePassed = check == Check.PASSED ? 0 : sincePassed + 1;
        boolean failing = sincePassed >= failureThreshold;
        if (check == Check.PASSED) {
            passed++;
        } else if (check == Check.FAILED || failing) {
            passed = 0;
        }
        healthy = healthy ? !failing : passed >= successThreshold;
    }
}
