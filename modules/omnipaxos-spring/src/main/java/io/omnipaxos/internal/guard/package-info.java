/** What the guards share with the features that extend a guarded call. Not API. */
@NullMarked
package io.omnipaxos.internal.guard;

import org.jspecify.annotations.NullMarked;
