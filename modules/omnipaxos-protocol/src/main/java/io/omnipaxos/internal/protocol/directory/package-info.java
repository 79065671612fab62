/** The names, versions and start times of nodes. Not API. */
@NullMarked
package io.omnipaxos.internal.protocol.directory;

import org.jspecify.annotations.NullMarked;
