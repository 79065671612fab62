/** The backup file: its format, and how it is written and verified as a stream. */
@NullMarked
package io.omnipaxos.backup;

import org.jspecify.annotations.NullMarked;
