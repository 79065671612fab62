package io.omnipaxos.spring.docs;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Has the methods of the broker in the election guide's consumer. */
public class Messages {

    private final BlockingQueue<Long> messages =
            new LinkedBlockingQueue<>(LongStream.range(0, 25).boxed().toList());
    private final List<Long> acknowledged = new CopyOnWriteArrayList<>();

    /** Returns null after the timeout. */
    public Long take(Duration timeout) {
        try {
            return messages.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    public void acknowledge(long id) {
        acknowledged.add(id);
    }

    List<Long> acknowledged() {
        return acknowledged;
    }
}
