package io.omnipaxos.spring.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ChildProcess;
import io.omnipaxos.fixtures.JavaCommand;
import io.omnipaxos.spring.Share;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        JavaCommand command = JavaCommand.of(Recorder.class)
                .options("-Duser.timezone=Asia/Kathmandu")
                .arguments(directory.toString())
                .arguments(Share.seeds(SEEDS_IN_OTHER_JVM)
                        .mapToObj(String::valueOf)
                        .toList());
        try (ChildProcess recorder = command.start(directory.resolve("log"))) {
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
