package io.omnipaxos.internal.spring.once;

import io.omnipaxos.internal.support.prose.Escapes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A logger that keeps each text argument on its line, because an id may come from the application's users. */
final class IdLogger {

    private final Logger logger;

    IdLogger(Class<?> source) {
        this.logger = LoggerFactory.getLogger(source);
    }

    /** Returns an id for the message of an exception. */
    static String quoted(String id) {
        return "'" + Escapes.printable(id) + "'";
    }

    void debug(String format, @Nullable Object... arguments) {
        logger.debug(format, printable(arguments));
    }

    void info(String format, @Nullable Object... arguments) {
        logger.info(format, printable(arguments));
    }

    void warn(String format, @Nullable Object... arguments) {
        logger.warn(format, printable(arguments));
    }

    void error(String format, @Nullable Object... arguments) {
        logger.error(format, printable(arguments));
    }

    private static Object[] printable(@Nullable Object[] arguments) {
        return Arrays.stream(arguments)
                .map(argument -> argument instanceof Throwable ? argument : Escapes.printable(String.valueOf(argument)))
                .toArray();
    }
}
