package com.example.support;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.util.ClassUtils;

/**
 * Runs the JUnit classes that the arguments name: a {@link Program} once in each mode, and any other class once. Writes each test's
 * failure, or an empty text, to {@code results.properties}.
 */
public final class Runner {

    static final String MODE = "programs.mode";

    /** Programs mostly wait for elections and polls. */
    private static final int CONCURRENT_PROGRAMS = 8;

    private final Properties failures = new Properties();

    private Runner() {}

    public static void main(String[] classNames) {
        try {
            new Runner().run(classNames);
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private void run(String[] classNames) throws Exception {
        Awaitility.setDefaultTimeout(Program.PATIENCE);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Awaitility.pollInSameThread();
        // Spring Boot cannot initialize logging for several applications at once.
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none");

        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_PROGRAMS);
        List<Future<?>> runs = new ArrayList<>();
        // The programs of the test kit start first, because they wait for failovers.
        List<Class<?>> types = Stream.of(classNames)
                .<Class<?>>map(name -> ClassUtils.resolveClassName(name, null))
                .sorted(Comparator.comparing(Program.class::isAssignableFrom))
                .toList();
        for (Class<?> type : types) {
            for (String mode :
                    Program.class.isAssignableFrom(type) ? List.of("embedded", "database") : List.of("test kit")) {
                runs.add(threads.submit(() -> run(type, mode)));
            }
        }
        for (Future<?> run : runs) {
            run.get();
        }
        try (Writer writer = Files.newBufferedWriter(Path.of("results.properties"))) {
            failures.store(writer, null);
        }
    }

    private void run(Class<?> type, String mode) {
        Thread.currentThread().setName(type.getSimpleName() + " " + mode);
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(type))
                .configurationParameter(MODE, mode);
        LauncherFactory.create().execute(request.build(), new TestExecutionListener() {
            @Override
            public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                String name = "%s.%s (%s)".formatted(type.getName(), test.getDisplayName(), mode);
                StringWriter failure = new StringWriter();
                result.getThrowable().ifPresent(thrown -> thrown.printStackTrace(new PrintWriter(failure)));
                if (test.isTest() || result.getThrowable().isPresent()) {
                    failures.setProperty(name, failure.toString());
                    System.out.println(Instant.now() + " " + result.getStatus() + " " + name + " " + failure);
                }
            }
        });
    }
}
