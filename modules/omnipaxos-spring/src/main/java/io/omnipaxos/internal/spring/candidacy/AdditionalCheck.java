package io.omnipaxos.internal.spring.candidacy;

import java.util.Optional;
import java.util.function.Supplier;

/** A health check that applies in addition to the readiness state, and not in its place. It returns the problem, if there is one. */
public interface AdditionalCheck extends Supplier<Optional<String>> {}
