@NullMarked
package io.omnipaxos.internal.servlet;

import org.jspecify.annotations.NullMarked;
