package io.omnipaxos.faults.node;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.faults.history.Recorder;
import io.omnipaxos.faults.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Records the size of the storage of a node in embedded mode. */
record DiskSampler(Environment environment, Recorder recorder) implements Workload.Step {

    @Override
    public void run() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(environment.getRequiredProperty("omnipaxos.storage.directory")))) {
            recorder.record(
                    Kind.DISK,
                    "storage",
                    files.mapToLong(file -> file.toFile().length()).sum());
        }
    }
}
