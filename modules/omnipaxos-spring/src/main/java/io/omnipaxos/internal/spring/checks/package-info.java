/** The startup checks of annotated methods: which methods an annotation covers, and why a declaration is refused. Not API. */
@NullMarked
package io.omnipaxos.internal.spring.checks;

import org.jspecify.annotations.NullMarked;
