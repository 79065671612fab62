/** Reads property values as people and platforms write them. Internal. */
@NullMarked
package io.omnipaxos.internal.spring.binding;

import org.jspecify.annotations.NullMarked;
