/** Runs listener containers and other lifecycle components only on the node that holds a leadership. */
@NullMarked
package io.omnipaxos.spring.lifecycle;

import org.jspecify.annotations.NullMarked;
