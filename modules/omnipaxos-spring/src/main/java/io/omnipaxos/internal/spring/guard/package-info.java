/** The beans that put the guards around the methods of an application, and check those methods at startup. */
@NullMarked
package io.omnipaxos.internal.spring.guard;

import org.jspecify.annotations.NullMarked;
