package io.omnipaxos.benchmarks.database;

import io.omnipaxos.fixtures.ChildProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * A replica that has the locks of all libraries, and uses one of them per turn. Times are those of {@link System#nanoTime}, which
 * the processes of one Linux machine share.
 */
public final class LockProcess implements AutoCloseable {

    private static final String MARK = "@ ";
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    private final ChildProcess process;

    /**
     * Threads that lock, hold and release a key again and again.
     *
     * @param key in which {@code @} stands for the process, and {@code #} for the thread
     */
    record Load(String key, int threads, long holdMillis) {}

    /** One use of a lock. It was certainly held from {@code acquired} until {@code releasing}. */
    record Hold(long process, long requested, long acquired, long releasing) {}

    /** What a process did in one turn. */
    record Turn(List<Hold> holds, long statements, long statementsInSecondHalf) {}

    LockProcess(String url) {
        process = Candidates.launch(LockProcess.class, url);
    }

    void begin(LockLibrary library, Load load, long endNanos) {
        String key = load.key().replace("@", String.valueOf(process.pid()));
        process.input().println(library + " " + key + " " + load.threads() + " " + load.holdMillis() + " " + endNanos);
    }

    /** Waits for the end of the turn. */
    Turn finish() throws IOException {
        List<Hold> holds = new ArrayList<>();
        BufferedReader answers = process.output();
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            String[] words = line.split(" ", -1);
            if (!line.startsWith(MARK)) {
                System.err.println(line);
            } else if (words.length == 3) {
                return new Turn(holds, Long.parseLong(words[1]), Long.parseLong(words[2]));
            } else {
                holds.add(new Hold(
                        process.pid(), Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3])));
            }
        }
        throw new IOException("A process ended during its turn");
    }

    @Override
    public void close() {
        process.close();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        DatabaseBenchmark.logErrorsOnly();
        DataSource pool = Candidates.pool(arguments[0]);
        Map<LockLibrary, Client> clients = new EnumMap<>(LockLibrary.class);
        for (LockLibrary library : LockLibrary.values()) {
            CountingDataSource counted = new CountingDataSource(pool);
            clients.put(library, new Client(library.start(counted), counted));
        }
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ", -1);
            Client client = Objects.requireNonNull(clients.get(LockLibrary.valueOf(words[0])));
            try {
                System.out.println(client.takeTurn(
                        words[1], Integer.parseInt(words[2]), Long.parseLong(words[3]), Long.parseLong(words[4])));
            } catch (ExecutionException failure) {
                failure.printStackTrace(System.err);
                break;
            }
        }
        System.exit(0);
    }

    private record Client(LockLibrary.Locks locks, CountingDataSource counted) {

        String takeTurn(String key, int threads, long holdMillis, long endNanos)
                throws InterruptedException, ExecutionException {
            long before = counted.statements.get();
            List<Future<String>> tasks = IntStream.range(0, threads)
                    .mapToObj(thread -> key.replace("#", String.valueOf(thread)))
                    .map(own -> THREADS.submit(() -> repeat(own, holdMillis, endNanos)))
                    .toList();
            TimeUnit.NANOSECONDS.sleep((endNanos - System.nanoTime()) / 2);
            long halfway = counted.statements.get();
            TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
            long inSecondHalf = counted.statements.get() - halfway;
            StringBuilder answer = new StringBuilder();
            for (Future<String> holds : tasks) {
                answer.append(holds.get());
            }
            return answer + MARK + (counted.statements.get() - before) + " " + inSecondHalf;
        }

        private String repeat(String key, long holdMillis, long endNanos) throws InterruptedException {
            StringBuilder holds = new StringBuilder();
            for (long requested = System.nanoTime(); requested < endNanos; requested = System.nanoTime()) {
                Runnable release = locks.lock(key);
                long acquired = System.nanoTime();
                TimeUnit.MILLISECONDS.sleep(holdMillis);
                long releasing = System.nanoTime();
                release.run();
                holds.append(MARK + requested + " " + acquired + " " + releasing + "\n");
            }
            return holds.toString();
        }
    }
}
