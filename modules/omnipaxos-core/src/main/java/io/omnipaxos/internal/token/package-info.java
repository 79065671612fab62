/** A parameter type of a released constructor of {@code Admissions}, which therefore cannot move. Not API. */
@NullMarked
package io.omnipaxos.internal.token;

import org.jspecify.annotations.NullMarked;
