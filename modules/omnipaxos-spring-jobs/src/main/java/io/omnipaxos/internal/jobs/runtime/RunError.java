package io.omnipaxos.internal.jobs.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a run's error. A record stores them as one text, with a line for each frame and one for the trace id, so that earlier
 * releases read and show it as any other error.
 *
 * @param description see {@link FailureText#of}
 * @param frames the first frames of the application's code, innermost first
 */
public record RunError(
        String description, List<String> frames, @Nullable String traceId) {

    private static final String DETAIL = "\n @ ";
    private static final String TRACE = "trace ";

    /** Splits the error of a record. One of an earlier release is all description. */
    public static RunError parse(String stored) {
        String[] parts = stored.split(DETAIL, -1);
        List<String> frames = new ArrayList<>();
        String traceId = null;
        for (int i = 1; i < parts.length; i++) {
            if (parts[i].startsWith(TRACE)) {
                traceId = parts[i].substring(TRACE.length());
            } else {
                frames.add(parts[i]);
            }
        }
        return new RunError(parts[0], List.copyOf(frames), traceId);
    }

    /** Returns the text for a record. */
    String stored() {
        // A message must not be read as a frame.
        StringBuilder text = new StringBuilder(description.replace(DETAIL, "\n@ "));
        frames.forEach(frame -> text.append(DETAIL).append(frame));
        if (traceId != null) {
            text.append(DETAIL).append(TRACE).append(traceId);
        }
        return text.toString();
    }

    /** Returns the description of the innermost exception. */
    public String rootCause() {
        int separator = description.lastIndexOf(FailureText.SEPARATOR);
        return separator < 0 ? description : description.substring(separator + FailureText.SEPARATOR.length());
    }
}
