/** The files below the file storage, which a simulation replaces. */
@NullMarked
package io.omnipaxos.internal.log.file;

import org.jspecify.annotations.NullMarked;
