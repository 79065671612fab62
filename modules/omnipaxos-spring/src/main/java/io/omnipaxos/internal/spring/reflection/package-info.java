/** The only access to members that other libraries do not publish. */
@NullMarked
package io.omnipaxos.internal.spring.reflection;

import org.jspecify.annotations.NullMarked;
