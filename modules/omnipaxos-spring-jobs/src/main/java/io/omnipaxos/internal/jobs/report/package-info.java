/**
 * Words what jobs notice, and turns their assessments into statuses, problems and events.
 */
@NullMarked
package io.omnipaxos.internal.jobs.report;

import org.jspecify.annotations.NullMarked;
