package io.omnipaxos.spring.simulation;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.spring.OnLeaderRevoked;

/** A bean whose revoked callback closes what the work uses. */
class Closing extends Listening {

    Closing(String name, Application application) {
        super(name, application);
    }

    @Override
    @OnLeaderRevoked(usedByWork = true)
    void revoked(Leadership leadership, Tenure tenure) {
        super.revoked(leadership, tenure);
    }
}
