/** The internal names under which the keys of keyed jobs run. Not API. */
@NullMarked
package io.omnipaxos.internal.support.keys;

import org.jspecify.annotations.NullMarked;
