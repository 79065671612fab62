/** The log in a database, as a node runs it. Not API. */
@NullMarked
package io.omnipaxos.internal.database;

import org.jspecify.annotations.NullMarked;
