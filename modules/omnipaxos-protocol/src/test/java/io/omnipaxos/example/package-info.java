/** Runs the example of the manual's protocol page. */
@NullMarked
package io.omnipaxos.example;

import org.jspecify.annotations.NullMarked;
