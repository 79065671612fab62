package io.omnipaxos.internal.spring.timers;

import io.omnipaxos.internal.support.heap.HeapBudget;
import java.time.Duration;

/**
 * The properties that apply to all keyed jobs.
 *
 * @param timeout of a run whose job states none; zero for none
 */
public record KeyedJobSettings(int maxKeys, Duration removalDelay, Duration timeout, HeapBudget heap) {}
