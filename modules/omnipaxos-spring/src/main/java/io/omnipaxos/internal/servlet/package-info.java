/** Serves peers on a servlet container. */
@NullMarked
package io.omnipaxos.internal.servlet;

import org.jspecify.annotations.NullMarked;
