/**
 * The callbacks, the leader task and the named jobs of the demo, and the runs that its page shows. Only the demo's nodes enable them.
 */
@NullMarked
package io.omnipaxos.sample.jobs;

import org.jspecify.annotations.NullMarked;
