package io.omnipaxos.internal.spring.binding;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.unit.DataSize;
import org.springframework.util.unit.DataUnit;

/** Values of properties as people write them: {@code 10s}, not {@code PT10S}. */
public final class PropertyText {

    /** What editors, files with Windows line ends and copying from pages leave around a value. */
    private static final Pattern AROUND = Pattern.compile("^[\\s\\p{Z}\\uFEFF\\u200B]+|[\\s\\p{Z}\\uFEFF\\u200B]+$");

    private static final List<ChronoUnit> TIMES =
            List.of(ChronoUnit.SECONDS, ChronoUnit.MILLIS, ChronoUnit.MICROS, ChronoUnit.NANOS);
    private static final List<DataUnit> SIZES =
            List.of(DataUnit.GIGABYTES, DataUnit.MEGABYTES, DataUnit.KILOBYTES, DataUnit.BYTES);

    private static final Pattern UNRESOLVED = Pattern.compile("\\$\\{([^}:]+)}");

    private static final Pattern PID = Pattern.compile("0*[1-9][0-9]{0,17}");

    private PropertyText() {}

    /** Leading zeros are allowed, as hosts are numbered so. */
    public static boolean isPid(String text) {
        return PID.matcher(text).matches();
    }

    /** The first variable in a value that was not set, so that its name is still there; null if there is none. */
    public static @Nullable String unsetVariable(String text) {
        Matcher variable = UNRESOLVED.matcher(text);
        return variable.find() ? variable.group(1) : null;
    }

    /** Without blanks around it. */
    public static String strip(String text) {
        return AROUND.matcher(text).replaceAll("");
    }

    public static String of(Object value) {
        if (value instanceof Duration duration) {
            return duration(duration);
        }
        if (value instanceof DataSize size) {
            return size(size);
        }
        return value instanceof Enum<?> constant ? constant.name().toLowerCase(Locale.ROOT) : String.valueOf(value);
    }

    private static String duration(Duration duration) {
        ChronoUnit unit = TIMES.stream()
                .filter(whole -> duration.toNanos() % whole.getDuration().toNanos() == 0)
                .findFirst()
                .orElse(ChronoUnit.NANOS);
        return DurationStyle.SIMPLE.print(duration, unit);
    }

    private static String size(DataSize size) {
        DataUnit unit = SIZES.stream()
                .filter(whole -> size.toBytes() % DataSize.of(1, whole).toBytes() == 0)
                .findFirst()
                .orElse(DataUnit.BYTES);
        String suffix = unit == DataUnit.BYTES ? "B" : unit.name().charAt(0) + "B";
        return size.toBytes() / DataSize.of(1, unit).toBytes() + suffix;
    }
}
