package io.omnipaxos.internal.http.protocol;

/** The HTTP headers between nodes. */
public final class PeerHeaders {

    public static final String SENDER = "Omnipaxos-Sender";
    public static final String RECEIVER = "Omnipaxos-Receiver";
    public static final String LANE = "Omnipaxos-Lane";

    /** Names this start of the sender's transport. */
    public static final String BOOT = "Omnipaxos-Boot";

    /** Rises with each request of one boot to one receiver; in an answer, that of the request. */
    public static final String COUNTER = "Omnipaxos-Counter";

    /** In a request, the session that the receiver last opened for the sender; in an answer, the one to use. */
    public static final String SESSION = "Omnipaxos-Session";

    /** Where clients reach the sender of the request or answer; not there if it was not told. */
    public static final String ADVERTISED_URL = "Omnipaxos-Advertised-Url";

    /** In an answer, {@code false} if the receiver does not count the sender as a member. Not signed: for the log only. */
    public static final String MEMBER = "Omnipaxos-Member";

    public static final String SIGNATURE = "Omnipaxos-Signature";

    private PeerHeaders() {}
}
