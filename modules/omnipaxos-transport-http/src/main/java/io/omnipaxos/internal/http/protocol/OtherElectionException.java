package io.omnipaxos.internal.http.protocol;

import io.omnipaxos.node.ElectionAlgorithm;

/** A batch of a node that elects its leader in another way: the two can never agree on one. */
public final class OtherElectionException extends MalformedBodyException {

    private static final long serialVersionUID = 1L;

    OtherElectionException(ElectionAlgorithm own) {
        super("this node has omnipaxos.election=" + own.title()
                + ", the sender has another value; set the same on all nodes");
    }
}
