package io.omnipaxos.internal.operations.actuate;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the scheduled time that an operator has typed. A time without an offset is refused, because nodes can differ in their zone. */
final class JobTime {

    private static final DateTimeFormatter FORMAT = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE)
            .appendPattern("['T'][ ]")
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .appendPattern("[ ][XXX][X]['['VV']']")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private JobTime() {}

    static Instant parse(@Nullable String text) throws ActionRefusedException {
        String advice = "write the scheduled time with its offset, as in \"time\":\"2027-03-01T01:00:00Z\" or"
                + " \"time\":\"2027-03-01T02:00+01:00\"";
        if (text == null || text.isBlank()) {
            throw new ActionRefusedException(400, "time is missing: " + advice);
        }
        try {
            return ZonedDateTime.parse(text.strip(), FORMAT).toInstant();
        } catch (DateTimeParseException invalid) {
            throw new ActionRefusedException(400, "time is '" + ActionParameters.shortened(text) + "': " + advice);
        }
    }
}
