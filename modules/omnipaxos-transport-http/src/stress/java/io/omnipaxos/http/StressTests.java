package io.omnipaxos.http;

import io.omnipaxos.fixtures.StressContract;

class StressTests extends StressContract {}
