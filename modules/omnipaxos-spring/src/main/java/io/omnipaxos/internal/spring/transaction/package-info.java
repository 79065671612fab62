/**
 * What locks, fencing and jobs need of Spring's transaction managers.
 */
@NullMarked
package io.omnipaxos.internal.spring.transaction;

import org.jspecify.annotations.NullMarked;
