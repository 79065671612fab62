/** Startup checks of a node against its properties, its application and its platform. */
@NullMarked
package io.omnipaxos.internal.validation;

import org.jspecify.annotations.NullMarked;
