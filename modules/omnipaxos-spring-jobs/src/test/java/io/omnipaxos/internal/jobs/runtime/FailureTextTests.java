package io.omnipaxos.internal.jobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailureTextTests {

    private final IOException diskFull = new IOException("disk full");

    @Test
    void leavesOutWrappersThatSayNothing() {
        Throwable wrapped = new CompletionException(new RuntimeException(new UndeclaredThrowableException(diskFull)));

        assertThat(FailureText.of(wrapped)).isEqualTo("java.io.IOException: disk full");
    }

    @Test
    void keepsTheOuterMessageAndTheRootCause() {
        Throwable failure = new IllegalStateException("Export failed", new RuntimeException("step 2", diskFull));

        assertThat(FailureText.of(new UndeclaredThrowableException(failure)))
                .isEqualTo("java.lang.IllegalStateException: Export failed; caused by java.io.IOException: disk full");
    }

    @Test
    void aLongMessageDoesNotDisplaceTheOtherOne() {
        String emoji = "\ud83d\ude00";
        String longOuter = FailureText.of(new IllegalStateException(emoji.repeat(1000), diskFull));
        String longRoot =
                FailureText.of(new IllegalStateException("Export failed", new IOException(emoji.repeat(1000))));

        assertThat(longOuter).endsWith(emoji + "; caused by java.io.IOException: disk full");
        assertThat(longRoot)
                .contains("Export failed; caused by java.io.IOException")
                .endsWith(emoji);
        assertThat(longOuter.codePoints()).hasSize(FailureText.MAX_LENGTH);
        assertThat(longRoot.codePoints()).hasSize(FailureText.MAX_LENGTH);
    }

    @Test
    void endsAtACycleOfCausesWithoutMessages() {
        Throwable first = new IllegalStateException();
        first.initCause(new IOException().initCause(first));

        assertThat(FailureText.of(first)).isEqualTo("java.lang.IllegalStateException; caused by java.io.IOException");
    }

    @Test
    void namesTheClassOfAnExceptionThatCannotDescribeItself() {
        assertThat(FailureText.of(new IllegalStateException("Export failed", new Broken())))
                .endsWith("caused by " + Broken.class.getName());
    }

    @Test
    void storesTheFirstApplicationFramesOfTheInnermostExceptionThatHasAny() {
        diskFull.setStackTrace(frames("java.io.File"));
        Throwable middle = new IllegalStateException("step 2", diskFull);
        middle.setStackTrace(frames(
                "org.postgresql.Driver",
                "org.junit.a.Client",
                "org.junit.a.Client$$SpringCGLIB$$0",
                "org.junitx.Other",
                "org.junit.b.Export",
                "org.junit.b.Job",
                "org.junit.b.Main"));

        RunError error = RunError.parse(FailureText.ofRun(new RuntimeException(middle), Test.class, "4bf92f35"));

        assertThat(error.description()).isEqualTo(FailureText.of(middle));
        assertThat(error.frames()).containsExactly("Client.run(A.java:7)", "Export.run(A.java:7)", "Job.run(A.java:7)");
        assertThat(error.traceId()).isEqualTo("4bf92f35");
    }

    @Test
    void theTraceIdTakesItsRoomFromTheMessage() {
        RunError error =
                RunError.parse(FailureText.ofRun(new IOException("x".repeat(1000)), getClass(), "a".repeat(32)));

        assertThat(error.description()).hasSize(FailureText.MAX_LENGTH - 32);
    }

    @Test
    void aMessageIsNotReadAsAFrameOrTrace() {
        RunError error = RunError.parse(
                FailureText.ofRun(new IOException("a\n @ B.run()\n @ trace 1\n @"), Runnable.class, null));

        assertThat(error.frames()).isEmpty();
        assertThat(error.traceId()).isNull();
    }

    @Test
    void onlyAnExceptionWithALineBreakIsCopiedForTheLog() {
        Throwable suppressing = new IllegalStateException("Export failed", diskFull);
        suppressing.addSuppressed(new IOException("a\nb"));

        assertThat(FailureText.printable(diskFull)).isSameAs(diskFull);
        assertThat(FailureText.printable(suppressing))
                .hasNoSuppressedExceptions()
                .hasRootCauseMessage("java.io.IOException: disk full");
        assertThat(FailureText.printable(suppressing).getStackTrace()).isEqualTo(suppressing.getStackTrace());
    }

    private static StackTraceElement[] frames(String... types) {
        return Stream.of(types)
                .map(type -> new StackTraceElement(type, "run", "A.java", 7))
                .toArray(StackTraceElement[]::new);
    }

    @SuppressWarnings("serial")
    private static final class Broken extends RuntimeException {

        @Override
        public String getMessage() {
            throw new UnsupportedOperationException();
        }

        @Override
        public synchronized Throwable getCause() {
            throw new UnsupportedOperationException();
        }
    }
}
