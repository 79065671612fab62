/** The rules and the format of the run records. */
@NullMarked
package io.omnipaxos.internal.service.job;

import org.jspecify.annotations.NullMarked;
