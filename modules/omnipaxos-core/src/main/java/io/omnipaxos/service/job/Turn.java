package io.omnipaxos.service.job;

/**
 * Orders the commands that leaders write for one job. A command whose outcome was unknown can reach the log late, and is then
 * refused.
 *
 * @param token the fencing token of the leadership
 * @param sequence rises with each command of that leadership
 */
public record Turn(long token, long sequence) {

    /**
     * For the library only.
     *
     * @hidden
     */
    public static final Turn NONE = new Turn(0, 0);

    /**
     * For the library only.
     *
     * @hidden
     */
    public boolean isAfter(Turn other) {
        return token != other.token ? token > other.token : sequence > other.sequence;
    }
}
