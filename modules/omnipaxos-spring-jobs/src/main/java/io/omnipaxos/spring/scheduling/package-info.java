/**
 * Scheduled and keyed jobs: their status, events and operations. Spring parses the schedules and runs the methods on its schedulers;
 * each run is claimed in the log first.
 */
@NullMarked
package io.omnipaxos.spring.scheduling;

import org.jspecify.annotations.NullMarked;
