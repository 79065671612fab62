/** Explains startup failures. Spring Boot loads these classes from {@code spring.factories}. */
@NullMarked
package io.omnipaxos.internal.autoconfigure.diagnostics;

import org.jspecify.annotations.NullMarked;
