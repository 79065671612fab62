/** What other modules need to know about a granted lock or name, beyond its public interface. Not API. */
@NullMarked
package io.omnipaxos.internal.coordination.grant;

import org.jspecify.annotations.NullMarked;
