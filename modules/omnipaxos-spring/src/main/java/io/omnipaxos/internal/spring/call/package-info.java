/** What the guards share with the features that extend a guarded call. Not API. */
@NullMarked
package io.omnipaxos.internal.spring.call;

import org.jspecify.annotations.NullMarked;
