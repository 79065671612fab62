package io.omnipaxos.spring;

import io.omnipaxos.fixtures.StressContract;

class StressTests extends StressContract {}
