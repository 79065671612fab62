@NullMarked
package io.omnipaxos.internal.spring.web.servlet;

import org.jspecify.annotations.NullMarked;
