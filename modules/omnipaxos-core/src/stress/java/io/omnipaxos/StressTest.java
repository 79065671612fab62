package io.omnipaxos;

import io.omnipaxos.fixtures.StressContract;

class StressTest extends StressContract {}
