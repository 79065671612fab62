/**
 * The live view: a page on which an application shows its node.
 */
@NullMarked
package io.omnipaxos.spring.dashboard;

import org.jspecify.annotations.NullMarked;
