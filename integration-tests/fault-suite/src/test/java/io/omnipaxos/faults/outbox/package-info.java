/** An application with three variants of an outbox relay, their producer, and the evaluation of what they did. */
package io.omnipaxos.faults.outbox;
