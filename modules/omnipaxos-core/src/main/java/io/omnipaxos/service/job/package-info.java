/**
 * The run records of scheduled jobs. All times are milliseconds since the epoch, as the writer's clock showed them; this
 * service reads no clock and parses no schedule.
 */
@NullMarked
package io.omnipaxos.service.job;

import org.jspecify.annotations.NullMarked;
