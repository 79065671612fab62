/**
 * Support for monitoring: observes exclusive calls, with or without Micrometer, and caches slow scans for reports.
 */
@NullMarked
package io.omnipaxos.internal.spring.observation;

import org.jspecify.annotations.NullMarked;
