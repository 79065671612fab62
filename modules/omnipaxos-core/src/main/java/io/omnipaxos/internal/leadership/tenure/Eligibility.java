package io.omnipaxos.internal.leadership.tenure;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Assesses whether this node should lead. It is the <em>last choice</em> while its application is starting, a task of the leadership is
 * stuck, it steps aside, or its disk is slow. Handovers, elections, failback and names then prefer any other node, but take this one if
 * there is none. Thread-safe; no method blocks.
 */
public final class Eligibility {

    /** What only the application knows. Its methods must not block. */
    public interface Application {

        Application READY = new Application() {};

        default boolean isStarting() {
            return false;
        }

        /** Returns the leaderships that have a stuck task or a failing elected callback. The name of the cluster's leadership is empty. */
        default Set<String> stuckLeaderships() {
            return Set.of();
        }
    }

    /**
     * The assessment for names at one moment.
     *
     * @param unhealthy whether the node steps aside or has a slow disk, and therefore also hands over names that have running work
     * @param starting whether its application is starting, unless the same is true of all other nodes
     */
    public record ForNames(boolean unhealthy, boolean starting, Set<String> stuck) {

        public static final ForNames ELIGIBLE = new ForNames(false, false, Set.of());
    }

    private final NodeDirectory directory;
    private volatile BooleanSupplier slowDisk = () -> false;
    private volatile Application application = Application.READY;
    private volatile boolean candidate;
    private volatile boolean stepsAside;

    public Eligibility(NodeDirectory directory) {
        this.directory = directory;
    }

    public void watchDisk(BooleanSupplier isSlow) {
        slowDisk = isSlow;
    }

    public void watchApplication(Application watched) {
        application = watched;
    }

    public void setCandidate(boolean isCandidate) {
        candidate = isCandidate;
    }

    public void setStepsAside(boolean aside) {
        stepsAside = aside;
    }

    /** Returns whether the node is a candidate whose application is ready. */
    public boolean hasStarted() {
        return candidate && !application.isStarting();
    }

    public boolean stepsAside() {
        return stepsAside;
    }

    public boolean hasSlowDisk() {
        return slowDisk.getAsBoolean();
    }

    /** Updates what this node tells its peers, which choose a leader by it. */
    public void announce() {
        directory.setLastChoice(!isFit() || application.isStarting());
    }

    /** Returns whether this node may request the leadership from a working leader. A leader that is starting too is no better. */
    public boolean mayTakeOverFrom(long leader) {
        return isFit() && (!application.isStarting() || directory.isLastChoice(leader));
    }

    public ForNames forNames() {
        Application current = application;
        return new ForNames(
                isUnhealthy(), current.isStarting() && directory.hasEligiblePeer(), current.stuckLeaderships());
    }

    private boolean isFit() {
        return candidate && !isUnhealthy() && !application.stuckLeaderships().contains("");
    }

    private boolean isUnhealthy() {
        return stepsAside || hasSlowDisk();
    }
}
