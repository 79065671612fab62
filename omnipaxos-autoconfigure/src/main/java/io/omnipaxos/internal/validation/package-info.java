/** Recognizes property names, and reports those that have no effect because they are misplaced. */
@NullMarked
package io.omnipaxos.internal.validation;

import org.jspecify.annotations.NullMarked;
