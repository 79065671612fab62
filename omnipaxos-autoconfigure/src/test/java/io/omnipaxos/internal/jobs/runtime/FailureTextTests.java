package io.omnipaxos.internal.jobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.concurrent.CompletionException;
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
