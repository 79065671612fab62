/** A grant, and the rules and statements by which a database refuses it once it has a successor. Begin with {@code FenceProtocol}. */
@NullMarked
package io.omnipaxos.internal.jdbc.fencing.protocol;

import org.jspecify.annotations.NullMarked;
