package io.omnipaxos.spring.kinds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.WebApplicationType.NONE;
import static org.springframework.boot.WebApplicationType.SERVLET;

import io.omnipaxos.spring.WhileLeader;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** The same application can be a worker, which must stay, or a one-off command, which must exit. */
@ExtendWith(OutputCaptureExtension.class)
class KeepAliveTests {

    @ParameterizedTest
    @ValueSource(
            strings = {"omnipaxos.enabled=true", "omnipaxos.participate=false", "spring.main.lazy-initialization=true"})
    void aWorkerStaysAndLogsWhy(String property, CapturedOutput output) {
        assertThat(staysAlive(Relays.class, NONE, property)).isTrue();

        assertThat(messages(output)).singleElement().asString().contains("INFO", ".relay", "SpringApplication.exit");
    }

    @Test
    void aKeyedJobIsNamedInTheSameWay(CapturedOutput output) {
        assertThat(staysAlive(ScheduledWorkerTests.KeyedWorker.class, NONE)).isTrue();

        assertThat(messages(output)).singleElement().asString().contains("INFO", "keyed job export");
    }

    @Test
    void aDisabledApplicationExitsAndNamesTheSettingForAWorker(CapturedOutput output) {
        assertThat(staysAlive(Relays.class, NONE, "omnipaxos.enabled=false")).isFalse();

        assertThat(messages(output)).singleElement().asString().contains("WARN", ".relay", "spring.main.keep-alive");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDisabledApplicationThatDeclaresItsIntentGetsNoWarning(boolean stays, CapturedOutput output) {
        assertThat(staysAlive(Relays.class, NONE, "omnipaxos.enabled=false", "spring.main.keep-alive=" + stays))
                .isEqualTo(stays);

        assertThat(messages(output)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWebApplicationGetsNoMessage(boolean enabled, CapturedOutput output) {
        assertThat(staysAlive(Relays.class, SERVLET, "server.address=127.0.0.1", "omnipaxos.enabled=" + enabled))
                .isTrue();

        assertThat(messages(output)).isEmpty();
    }

    /** Returns whether a thread prevents the exit until the context is closed. */
    private static boolean staysAlive(Class<?> application, WebApplicationType type, String... properties) {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        ConfigurableApplicationContext context =
                Applications.run(new SpringApplicationBuilder(application).web(type), properties);
        List<Thread> added = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon() && !before.contains(thread))
                .toList();
        context.close();
        await().until(() -> added.stream().noneMatch(Thread::isAlive));
        return !added.isEmpty();
    }

    private static Stream<String> messages(CapturedOutput output) {
        return output.getAll().lines().filter(line -> line.contains("the JVM alive"));
    }

    @EnableAutoConfiguration
    static class Relays {

        @WhileLeader
        void relayOrders() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @WhileLeader
        void relayInvoices() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
