/**
 * The jobs of one node, behind {@link io.omnipaxos.spring.scheduling.ScheduledJobs}. Each package depends only on those after it:
 * {@code shedlock}, {@code launch}, this one, {@code report}, {@code keys}, {@code runtime}, {@code engine}.
 */
@NullMarked
package io.omnipaxos.internal.jobs;

import org.jspecify.annotations.NullMarked;
