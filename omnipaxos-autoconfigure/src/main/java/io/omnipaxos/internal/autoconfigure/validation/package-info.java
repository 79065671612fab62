/** Startup checks of a node against its properties, its application and its platform. */
@NullMarked
package io.omnipaxos.internal.autoconfigure.validation;

import org.jspecify.annotations.NullMarked;
