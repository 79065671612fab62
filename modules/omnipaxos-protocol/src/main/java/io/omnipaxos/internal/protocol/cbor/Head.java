package io.omnipaxos.internal.protocol.cbor;

/** The first byte of each item: three bits say what it is, five how long, or how many bytes say that. */
final class Head {

    static final int UNSIGNED = 0;
    static final int NEGATIVE = 1;
    static final int BYTES = 2;
    static final int TEXT = 3;
    static final int LIST = 4;
    static final int MAP = 5;
    static final int TAG = 6;
    static final int SIMPLE = 7;

    static final int ONE_BYTE = 24;
    static final int TWO_BYTES = 25;
    static final int FOUR_BYTES = 26;
    static final int EIGHT_BYTES = 27;

    /** The end is marked by {@link #BREAK}. */
    static final int INDEFINITE = 31;

    static final int FALSE = 0xf4;
    static final int TRUE = 0xf5;
    static final int NULL = 0xf6;
    static final int BREAK = 0xff;

    private Head() {}

    static int of(int type, int info) {
        return type << 5 | info;
    }
}
