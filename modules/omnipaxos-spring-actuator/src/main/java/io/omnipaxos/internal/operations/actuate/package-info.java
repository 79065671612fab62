/** The endpoint, the health indicators and the info contributor. */
@NullMarked
package io.omnipaxos.internal.operations.actuate;

import org.jspecify.annotations.NullMarked;
