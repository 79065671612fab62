/** Handlers that the servlet container instantiates. Not API. */
@NullMarked
package io.omnipaxos.internal.servlet;

import org.jspecify.annotations.NullMarked;
