/** Runs the life cycle that the election guide describes on real processes, with the default timings. */
package io.omnipaxos.faults.lifecycle;
