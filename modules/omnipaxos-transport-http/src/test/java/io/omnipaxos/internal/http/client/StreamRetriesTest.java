package io.omnipaxos.internal.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.internal.http.connection.OutgoingConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The four streams of a pair in virtual time. While one is missing, the others get no keep-alive, and their receivers end them. */
@Tag("seeded")
class StreamRetriesTest {

    private static final long STEP = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    private static final long SILENCE = OutgoingConnection.KEEP_ALIVE.toNanos();

    private final List<Stream> streams = new ArrayList<>();
    private long now;

    private final class Stream {

        final int receiver;
        final StreamRetries retries = new StreamRetries(now);
        boolean broken;
        boolean open;
        long startedAt;
        long heardAt;
        int attempts;

        Stream(int receiver) {
            this.receiver = receiver;
        }

        void step() {
            heardAt = areOpen() ? now : heardAt;
            if (open && (broken || now - heardAt >= SILENCE)) {
                open = false;
                retries.ended(startedAt, now);
            } else if (!open && retries.begin(now)) {
                attempts++;
                startedAt = now;
                heardAt = now;
                open = !broken;
                if (open) {
                    streams.stream()
                            .filter(other -> other.receiver != receiver)
                            .forEach(other -> other.retries.hasten());
                } else {
                    retries.ended(startedAt, now);
                }
            }
        }
    }

    @Test
    void streamsReturnWithin90SecondsAfterAnyFaults() {
        long first = Long.getLong("from", 0);
        for (long seed = first; seed < first + 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            connect();
            for (int faults = random.nextInt(1, 20); faults > 0; faults--) {
                Stream stream = streams.get(random.nextInt(4));
                stream.broken = !stream.broken;
                pass(random.nextLong(random.nextBoolean() ? MINUTE / 10 : 2 * MINUTE));
            }
            Collections.shuffle(streams, new Random(random.nextLong()));
            for (Stream stream : streams) {
                pass(random.nextLong(MINUTE));
                stream.broken = false;
            }

            pass(3 * MINUTE / 2);

            assertThat(areOpen()).as("seed %d", seed).isTrue();
        }
    }

    @Test
    void aPairBehindAProxyRarelyTries() {
        connect();
        streams.forEach(stream -> stream.broken = true);

        pass(60 * MINUTE);

        assertThat(streams).allMatch(stream -> stream.attempts < 70);
    }

    private void connect() {
        streams.clear();
        IntStream.range(0, 4).forEach(index -> streams.add(new Stream(index / 2)));
    }

    private boolean areOpen() {
        return streams.stream().allMatch(stream -> stream.open);
    }

    private void pass(long nanos) {
        for (long end = now + nanos; now < end; now += STEP) {
            streams.forEach(Stream::step);
        }
    }
}
