/**
 * Runs workloads on real processes, injects faults, and checks the history. Start with {@link FaultSuite}.
 *
 * <p>Faults occur one at a time, and each kind occurs once before any repeats. The victim is the leader in two thirds
 * of the cases, and always with {@code faults.work}. The servers, the relay and process control are in {@code integration-tests/fixtures}.
 *
 * <p>The manual lists the main options. These system properties have the prefix {@code faults.} too:
 *
 * <ul>
 *   <li>{@code count}: the minimum number of faults.
 *   <li>{@code aims}: a comma-separated selection of aims, such as {@code job-after-commit}.
 *   <li>{@code fenced=false}: runs the transactional workloads without fencing, as a control that is expected to
 *       fail.
 *   <li>{@code keys=false}: leaves out the keyed jobs, {@code @RunOnce} and {@code failed-update}.
 *   <li>{@code release}: a directory with the jars that the nodes start with, such as the one that
 *       {@code .ci/releases} prints. Such a run has no aimed faults, forced releases,
 *       or hung jobs, and only the cron jobs. {@code keys=true} adds the other jobs and the keys.
 *       It also applies to {@code work=defaults}.
 *   <li>{@code appends}: in embedded mode, each node appends this many commands per second to a state machine, instead of
 *       having keys and the jobs that differ between nodes. It allows {@code nodes=5}, and the faults {@code moving-partition},
 *       {@code member-replacement} and {@code majority-loss}, which occur only if they are named.
 *   <li>{@code snapshots=false}: with {@code appends}, keeps the whole log, and compares the nodes' disks at the end.
 *   <li>{@code application-port=true}: embedded peers use the port of Tomcat instead of a dedicated one.
 *   <li>{@code virtual-threads=true}: sets {@code spring.threads.virtual.enabled} on the nodes.
 *   <li>{@code java-home}: the JDK of the nodes.
 *   <li>{@code directory}: where each run keeps its files, by default {@code target/runs}.
 * </ul>
 *
 * <p>After {@code test-compile}, a run can start without Maven from the directory of this module:
 *
 * <pre>
 * java -cp "target/test-classes:$(cat target/classpath.txt)" -Dfaults.target=embedded io.omnipaxos.faults.FaultSuite
 * </pre>
 */
package io.omnipaxos.faults;
