/**
 * HTTP/1.1 connections to other nodes, for whatever sends them requests. Does not depend on Spring.
 *
 * <p>Apache HttpCore does the protocol. A complete client such as Apache's would replace the one that Spring gives to the
 * application, as Spring takes the first that it finds on the class path; the JDK's clients cannot be closed at once, or
 * repeat requests and keep cookies for the whole JVM.
 */
@NullMarked
package io.omnipaxos.internal.http.connection;

import org.jspecify.annotations.NullMarked;
