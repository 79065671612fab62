package io.omnipaxos.spring.callback.inherited;

import io.omnipaxos.spring.OnLeaderElected;
import java.util.ArrayList;
import java.util.List;

/** Has a callback that classes of other packages inherit but cannot override. */
public class Inherited {

    private final List<String> told = new ArrayList<>();

    @OnLeaderElected
    void elected() {
        told.add("elected");
    }

    public List<String> told() {
        return told;
    }
}
