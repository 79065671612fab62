package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.spring.Share;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The transcript of a {@link RandomJobScenario} depends on its seed alone. */
@Tag("long")
@Tag("seeded")
class JobTranscriptTests {

    private static final int SEEDS_IN_OTHER_JVM = 40;

    @TempDir
    Path directory;

    @Test
    void anotherJvmGivesTheSameTranscripts() {
        List<String> command = new ArrayList<>(ChildProcess.java());
        command.addAll(List.of(
                "-Duser.timezone=Asia/Kathmandu",
                "-cp",
                System.getProperty("java.class.path"),
                Recorder.class.getName(),
                directory.toString()));
        Share.seeds(SEEDS_IN_OTHER_JVM).forEach(seed -> command.add(String.valueOf(seed)));
        try (ChildProcess recorder = ChildProcess.start(new ProcessBuilder(command), directory.resolve("log"))) {
            recorder.awaitSuccess();
        }

        Share.forEachSeed(
                SEEDS_IN_OTHER_JVM,
                seed -> assertThat(directory.resolve(String.valueOf(seed)))
                        .hasContent(String.join("\n", lines(RandomJobScenario.run(seed)))));
    }

    @Test
    void keysThatNeverHibernateGiveTheSameTranscripts() throws IOException {
        EngineChange change = new EngineChange("JobMachine", "return isIdle ? past : null;", "return null;");
        try (EngineChange.Loader awake = change.load(directory)) {
            Share.forEachSeed(200, seed -> {
                if (RandomJobScenario.hasKeys(seed)) {
                    Assertions.assertIterableEquals(lines(awake.run(seed)), lines(RandomJobScenario.run(seed)));
                }
            });
        }
    }

    private static List<String> lines(List<?> transcript) {
        return transcript.stream().map(String::valueOf).toList();
    }

    /** Writes transcripts to files. The arguments are the directory and the seeds. */
    static final class Recorder {

        private Recorder() {}

        public static void main(String[] arguments) throws IOException {
            for (String seed : List.of(arguments).subList(1, arguments.length)) {
                Files.write(Path.of(arguments[0], seed), lines(RandomJobScenario.run(Long.parseLong(seed))));
            }
        }
    }
}
