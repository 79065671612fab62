package io.omnipaxos.message;

/**
 * A message on its way.
 *
 * @param clusterId the cluster of the sender; a node refuses messages of another cluster
 * @param configurationId the configuration of the sender; a node refuses messages of another configuration
 * @param from the sender's pid
 * @param to the receiver's pid
 * @param message the content
 * @param origin the sender's cluster identity in short form, which a transport must deliver unchanged; 0 if the sender or
 *     its transport predates cluster identities
 */
public record Envelope(String clusterId, long configurationId, long from, long to, Message message, long origin) {

    /** Creates an envelope without an origin. The receiver cannot detect that it comes from a separately bootstrapped cluster. */
    public Envelope(String clusterId, long configurationId, long from, long to, Message message) {
        this(clusterId, configurationId, from, to, message, 0);
    }
}
