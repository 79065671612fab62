package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.runtime.FailureText;
import io.omnipaxos.internal.jobs.runtime.KeyText;
import io.omnipaxos.internal.jobs.runtime.RunError;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.internal.support.prose.Sentences;
import io.omnipaxos.service.job.RunRecord;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * The logger of all keys of one job. Writes only the first few messages of each kind in a minute at their own level, because one cause
 * can affect thousands of keys. Each {@linkplain CauseSignature cause} of failed runs is logged once a minute. Escapes control characters.
 * Thread-safe.
 */
@SuppressWarnings("serial")
public final class KeyedLog extends LegacyAbstractLogger {

    private static final Logger LOGGER = LoggerFactory.getLogger(KeyedLog.class);

    public static final int MAX_PER_KIND = 5;

    private static final long WINDOW_MILLIS = 60_000;

    private final String job;
    private final Clock clock;
    private final Map<String, Integer> counts = new HashMap<>();
    /** The wordings that were logged for each site. */
    private final Map<String, Set<String>> causes = new HashMap<>();

    private long windowBegan;
    private long demoted;

    public KeyedLog(String job, Clock clock) {
        this.job = job;
        this.clock = clock;
        this.name = LOGGER.getName();
    }

    /** Ends the minute if it is over, and reports how many warnings it has left out. */
    synchronized void tick(long now) {
        if (isQuiet() || Math.abs(now - windowBegan) < WINDOW_MILLIS) {
            return;
        }
        if (demoted > 0) {
            LOGGER.warn(
                    "{} more warnings and errors about keys of the job {} were logged at DEBUG in the last minute. The endpoint"
                            + " shows the state of each key",
                    demoted,
                    job);
        }
        counts.clear();
        causes.clear();
        demoted = 0;
    }

    private boolean isQuiet() {
        return counts.isEmpty() && causes.isEmpty();
    }

    private void beginWindow() {
        if (isQuiet()) {
            windowBegan = clock.millis();
        }
    }

    /** Logs the exception of a key's run. */
    public void failed(String name, RunRecord run, Throwable failure) {
        Level level = levelOf(CauseSignature.of(Objects.requireNonNullElse(KeyNames.keyOf(name), ""), run));
        if (LOGGER.isEnabledForLevel(level)) {
            RunError error = RunError.parse(Objects.requireNonNullElse(run.error(), ""));
            LOGGER.atLevel(level)
                    .setCause(FailureText.printable(failure))
                    .log(
                            "The job {} did not succeed for {} on node {}{}: {}. Other keys may have the same cause. Fix it, and use the action rerun-keys",
                            KeyText.printable(name),
                            Instant.ofEpochMilli(run.claim().scheduledAt()),
                            KeyText.printable(NodeDirectory.label(
                                    run.claim().node(), run.claim().host())),
                            error.traceId() == null ? "" : " in the trace " + error.traceId(),
                            Sentences.clause(KeyText.printable(error.description())));
        }
    }

    private synchronized Level levelOf(CauseSignature cause) {
        beginWindow();
        Set<String> logged = causes.computeIfAbsent(cause.site(), site -> new HashSet<>());
        if (logged.size() < CauseSignature.MAX_WORDINGS && logged.add(cause.wording())) {
            return Level.ERROR;
        }
        demoted++;
        return Level.DEBUG;
    }

    private synchronized Level levelOf(Level wanted, String pattern) {
        if (wanted.toInt() < Level.INFO.toInt()) {
            return wanted;
        }
        beginWindow();
        if (counts.merge(pattern, 1, Integer::sum) <= MAX_PER_KIND) {
            return wanted;
        }
        demoted += wanted == Level.INFO ? 0 : 1;
        return Level.DEBUG;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level wanted,
            @Nullable Marker marker,
            String pattern,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        Level level = levelOf(wanted, pattern);
        if (!LOGGER.isEnabledForLevel(level)) {
            return;
        }
        @Nullable Object[] shown = arguments == null ? new Object[0] : arguments.clone();
        for (int i = 0; i < shown.length; i++) {
            // Only the stacks of threads begin with a line break.
            if (shown[i] instanceof String text && !text.startsWith(System.lineSeparator() + "Thread ")) {
                shown[i] = KeyText.printable(text);
            }
        }
        LOGGER.atLevel(level)
                .setCause(failure == null ? null : FailureText.printable(failure))
                .log(MessageFormatter.basicArrayFormat(pattern, shown));
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return LOGGER.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return LOGGER.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return LOGGER.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return LOGGER.isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return LOGGER.isErrorEnabled();
    }
}
