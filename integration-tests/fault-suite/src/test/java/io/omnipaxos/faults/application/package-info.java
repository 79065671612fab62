/**
 * Work as applications write it. Each kind of {@link Work} runs in each {@link Variant}, side by side in the same
 * processes, and writes one row per item. The checker compares those rows with the outcomes that the library reports.
 *
 * <p>To add work, write a method of {@link Jobs} and a constant of {@link Work} with the same name.
 */
package io.omnipaxos.faults.application;
