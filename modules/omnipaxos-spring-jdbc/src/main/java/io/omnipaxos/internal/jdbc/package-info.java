/** Access to the application's connection pools, for database mode and fenced transactions. */
@NullMarked
package io.omnipaxos.internal.jdbc;

import org.jspecify.annotations.NullMarked;
