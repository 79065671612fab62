package io.omnipaxos.internal.http.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Puts frames together from what arrives, however it is cut. Takes memory for no more than that. Not safe for concurrent use. */
public final class FrameReader {

    private static final int USUAL = 4096;

    /** A buffer up to this size is kept, because small and large batches alternate under load. */
    private static final int LARGEST_KEPT = 128 << 10;

    /** More than two signatures. */
    private static final int MAX_BESIDES_BODY = 256;

    /** Virtual machines refuse a little more. */
    public static final int LONGEST_ARRAY = Integer.MAX_VALUE - 8;

    private final int maxBytes;
    private byte[] bytes = new byte[USUAL];
    private int start;
    private int end;

    /** @param maxBodyBytes the largest body that is read */
    public FrameReader(int maxBodyBytes) {
        this.maxBytes = (int) Math.min(LONGEST_ARRAY - Integer.BYTES, (long) maxBodyBytes + MAX_BESIDES_BODY);
    }

    /**
     * Reads what is there, once.
     *
     * @return whether the other end may send more
     */
    public boolean readFrom(InputStream in) throws IOException {
        makeRoom();
        int read = in.read(bytes, end, bytes.length - end);
        end += Math.max(0, read);
        return read >= 0;
    }

    /**
     * The next whole frame, null if more has to be read for it.
     *
     * @throws MalformedBodyException if it is too large or no frame: nothing after it can be read
     */
    @Nullable
    public Frame next() throws MalformedBodyException {
        if (end - start < Integer.BYTES) {
            return null;
        }
        int length = ByteBuffer.wrap(bytes).getInt(start);
        if (length < Frame.HEAD || length > maxBytes) {
            throw new MalformedBodyException("a frame must have from " + Frame.HEAD + " to " + maxBytes + " bytes");
        }
        if (end - start - Integer.BYTES < length) {
            return null;
        }
        Frame frame = Frame.of(ByteBuffer.wrap(bytes, start + Integer.BYTES, length));
        start += Integer.BYTES + length;
        if (start == end) {
            start = 0;
            end = 0;
            // Large ones often come one after the other.
            bytes = bytes.length > LARGEST_KEPT && length < bytes.length / 4 ? new byte[USUAL] : bytes;
        }
        return frame;
    }

    private void makeRoom() {
        if (start > 0) {
            System.arraycopy(bytes, start, bytes, 0, end - start);
            end -= start;
            start = 0;
        }
        if (end == bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(LONGEST_ARRAY, 2L * end));
        }
    }
}
