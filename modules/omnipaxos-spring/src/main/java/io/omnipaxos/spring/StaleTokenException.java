package io.omnipaxos.spring;

/**
 * Thrown when a write is rejected because the resource has seen a newer fencing token: a later leader or lock holder
 * has begun its work. Nothing was written.
 */
public class StaleTokenException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String resource;
    private final long token;
    private final long newestToken;

    /**
     * Creates an exception whose message includes both tokens.
     *
     * @param resource the target of the write
     * @param token the token of the rejected write
     * @param newestToken the highest token that the resource has seen
     */
    public StaleTokenException(String resource, long token, long newestToken) {
        super("'" + resource + "' refused a write with fencing token " + token + ", because it has seen token "
                + newestToken + ": the leadership that issued this write has ended, and nothing was written");
        this.resource = resource;
        this.token = token;
        this.newestToken = newestToken;
    }

    /** Returns the target of the write. */
    public String resource() {
        return resource;
    }

    /** The token of the refused write. */
    public long token() {
        return token;
    }

    /** The highest token that the resource has seen. */
    public long newestToken() {
        return newestToken;
    }
}
