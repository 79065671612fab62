/** The proxies that fence statements which run outside the transactions of Spring's managers. */
@NullMarked
package io.omnipaxos.internal.jdbc.fencing.connection;

import org.jspecify.annotations.NullMarked;
