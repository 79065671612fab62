/** Compiles the programs in {@code src/<release>} against that release's jars, and runs them in other processes. */
package io.omnipaxos.compatibility;
