/**
 * The life cycle of leader work in a Spring application: how work waits for elected callbacks, and how tasks and lifecycle beans are started,
 * restarted and stopped. It builds on {@code internal.leadership.tenure} of the core. Not API.
 */
@NullMarked
package io.omnipaxos.internal.spring.work;

import org.jspecify.annotations.NullMarked;
