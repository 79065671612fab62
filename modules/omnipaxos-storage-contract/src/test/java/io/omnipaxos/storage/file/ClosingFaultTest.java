package io.omnipaxos.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.effect.LogWrite;
import io.omnipaxos.effect.WriteBatch;
import io.omnipaxos.internal.log.contract.StorageOperation;
import io.omnipaxos.internal.log.contract.StorageOperation.Batch;
import io.omnipaxos.internal.log.contract.StorageOperation.OwnSnapshot;
import io.omnipaxos.internal.log.contract.StorageOperation.ReceivedSnapshot;
import io.omnipaxos.internal.log.contract.StoredModel;
import io.omnipaxos.internal.log.file.FileLayer;
import io.omnipaxos.internal.log.file.OpenFile;
import io.omnipaxos.internal.log.simulation.SimulatedFileSystem;
import io.omnipaxos.log.Command;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.log.ProposalId;
import io.omnipaxos.storage.StorageException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A disk that fails once at any operation, and from then on perhaps at each closing of a file: nothing stays open or locked,
 * and nothing is lost.
 */
@Tag("component")
class ClosingFaultTest {

    private static final FileStorageSettings SETTINGS = new FileStorageSettings(Path.of("data"), "cluster", 1, 4 << 10);
    private static final ClusterConfiguration CONFIGURATION = ClusterConfiguration.majority(1, List.of(1L, 2L, 3L));

    private static final List<StorageOperation> STEPS = List.of(
            append(1, 12),
            append(13, 12),
            OwnSnapshot.of(13, CONFIGURATION, new byte[70_000]),
            append(25, 12),
            new Batch(WriteBatch.decided(20)),
            new Batch(WriteBatch.compacted(13)),
            ReceivedSnapshot.of(60, CONFIGURATION, new byte[70_000], 60_000),
            new Batch(WriteBatch.compacted(60)),
            append(61, 12));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingStaysOpenOrIsLost(boolean closingFailsToo) throws IOException {
        int operation = 0;
        boolean failed = true;
        while (failed) {
            operation++;
            FaultyDisk disk = new FaultyDisk(operation);
            disk.closingFailsToo = closingFailsToo;
            StoredModel acknowledged = StoredModel.EMPTY;
            StoredModel underWay = StoredModel.EMPTY;
            // The second life begins with what the first has left, and meets the fault if that one did not.
            for (int life = 0; life < 2; life++) {
                try (FileStorage storage = FileStorage.open(SETTINGS, disk.layer)) {
                    if (life == 0) {
                        for (StorageOperation step : STEPS) {
                            underWay = step.after(acknowledged);
                            step.perform(storage);
                            acknowledged = underWay;
                            read(storage);
                        }
                    }
                } catch (StorageException | IOException e) {
                    assertThat(e).hasStackTraceContaining("Input/output error");
                }
                assertThat(disk.open)
                        .as("after a fault at operation %s", operation)
                        .isEmpty();
            }
            failed = disk.failed;
            disk.repair();
            try (FileStorage storage = FileStorage.open(SETTINGS, disk.layer)) {
                assertThat(StoredModel.of(storage))
                        .as("after a fault at operation %s", operation)
                        .isIn(acknowledged, underWay);
            }
        }
        assertThat(operation).isGreaterThan(100);
    }

    private static void read(FileStorage storage) {
        long first = storage.state().compactedIndex() + 1;
        if (first <= storage.state().acceptedIndex()) {
            assertThat(storage.read(first, first, 0)).hasSize(1);
        }
    }

    private static Batch append(long first, int count) {
        List<LogEntry> entries = LongStream.range(first, first + count)
                .<LogEntry>mapToObj(index -> new Command(new ProposalId(1, 1, index), 1, 0, new byte[200]))
                .toList();
        return new Batch(WriteBatch.entries(new LogWrite(first, entries)));
    }

    /** Operations that fail as told, on the file system and on each of its files. */
    private static final class FaultyDisk {

        private static final Set<String> FAULTLESS = Set.of("createDirectories", "lock", "newIdentity");

        private final FileLayer layer = faulty(FileLayer.class, new SimulatedFileSystem(1));
        private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>());
        private long operationsUntilFault;
        private boolean closingFailsToo;
        private boolean failed;

        private FaultyDisk(long operationsUntilFault) {
            this.operationsUntilFault = operationsUntilFault;
        }

        private void repair() {
            closingFailsToo = false;
            operationsUntilFault = 0;
        }

        private void operate() throws IOException {
            operationsUntilFault--;
            if (operationsUntilFault == 0) {
                failed = true;
                throw new IOException("Input/output error");
            }
        }

        private <T> T faulty(Class<T> type, T target) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        if (method.getDeclaringClass() == Object.class || FAULTLESS.contains(method.getName())) {
                            return call(target, method, arguments);
                        }
                        if (method.getName().equals("close")) {
                            close(proxy, (OpenFile) target);
                            return null;
                        }
                        operate();
                        Object result = call(target, method, arguments);
                        if (result instanceof OpenFile file) {
                            result = faulty(OpenFile.class, file);
                            open.add(result);
                        }
                        return result;
                    }));
        }

        private static @Nullable Object call(Object target, Method method, Object[] arguments) throws Throwable {
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        }

        /** It is closed also if that fails, as the platform's are. */
        private void close(Object opened, OpenFile file) throws IOException {
            if (open.remove(opened)) {
                file.close();
                operate();
                if (closingFailsToo && failed) {
                    throw new IOException("Input/output error at closing");
                }
            }
        }
    }
}
