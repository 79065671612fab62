/**
 * What operators read about jobs, keys, names, locks and problems. The endpoint, the live view, health and the meters share it, so it
 * needs neither the actuator nor a web server.
 */
@NullMarked
package io.omnipaxos.internal.operations.overview;

import org.jspecify.annotations.NullMarked;
