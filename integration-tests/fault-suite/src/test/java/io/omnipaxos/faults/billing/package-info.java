/** The application of the scenario with retries. */
package io.omnipaxos.faults.billing;
