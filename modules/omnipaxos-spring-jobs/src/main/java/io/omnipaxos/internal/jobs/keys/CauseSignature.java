package io.omnipaxos.internal.jobs.keys;

import io.omnipaxos.internal.jobs.runtime.RunError;
import io.omnipaxos.service.job.RunRecord;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * What the failures of different keys have in common if they have one cause. It is the same on all nodes.
 *
 * @param site the outcome, the class of the root cause and the first frame of the application
 * @param wording the first words of the root cause's message, without the key, numbers and ids
 */
public record CauseSignature(String site, String wording) {

    /** A site with more wordings has variable text in its message, and counts as one cause. */
    public static final int MAX_WORDINGS = 10;

    /** That of a time without a run. */
    public static final CauseSignature MISSED = new CauseSignature("MISSED", "");

    private static final int MAX_WORDS = 12;
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_-]+");
    private static final Pattern HTTP_STATUS =
            Pattern.compile("(?i)(?:^: |(?:http|status|code)\\W{1,3})([45]\\d\\d)\\b");

    public static CauseSignature of(String key, RunRecord run) {
        RunError error = RunError.parse(Objects.requireNonNullElse(run.error(), ""));
        String root = error.rootCause();
        int end = root.contains(":") ? root.indexOf(':') : root.length();
        String frame = error.frames().isEmpty() ? "" : error.frames().getFirst();
        return new CauseSignature(
                run.outcome() + " " + root.substring(0, end) + " " + frame, wording(root.substring(end), key));
    }

    private static String wording(String message, String key) {
        String text = without(key, message);
        Matcher status = HTTP_STATUS.matcher(text);
        StringBuilder wording = new StringBuilder(status.find() ? status.group(1) : "");
        Matcher word = WORD.matcher(text);
        for (int words = 0; words < MAX_WORDS && word.find(); ) {
            if (word.group().chars().noneMatch(Character::isDigit)) {
                wording.append(' ').append(word.group());
                words++;
            }
        }
        return wording.toString();
    }

    /** A short key can also be part of a word, which stays. */
    private static String without(String key, String message) {
        StringBuilder rest = new StringBuilder(message);
        for (int at = message.indexOf(key); at >= 0 && !key.isEmpty(); at = message.indexOf(key, at + key.length())) {
            if (!isInWord(message, at - 1) && !isInWord(message, at + key.length())) {
                rest.replace(at, at + key.length(), "0".repeat(key.length()));
            }
        }
        return rest.toString();
    }

    private static boolean isInWord(String text, int index) {
        return index >= 0 && index < text.length() && Character.isLetterOrDigit(text.charAt(index));
    }

    /** Identifies all wordings of the site. */
    public String siteId() {
        return checksum(site);
    }

    public String id() {
        return siteId() + "-" + checksum(wording);
    }

    private static String checksum(String text) {
        CRC32 checksum = new CRC32();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) checksum.getValue());
    }
}
