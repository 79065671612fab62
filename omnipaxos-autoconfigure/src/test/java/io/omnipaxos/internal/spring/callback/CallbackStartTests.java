package io.omnipaxos.internal.spring.callback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;

/** When the callbacks of a real node begin, and what may wait for them during startup. */
@Timeout(value = 50, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallbackStartTests {

    private static final String STORAGE = "omnipaxos.storage.type=memory";

    private final Callbacks callbacks = new Callbacks();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callbacksBeginAfterTheListenersOfTheRefresh(boolean withSpringApplication) {
        Consumer<ApplicationContext> listener = context -> {
            awaitElection(context);
            context.getBean(RunOnceTasks.class)
                    .run("import", Duration.ofSeconds(30), () -> callbacks.calls.add("run once"));
            callbacks.calls.add("refreshed");
        };

        try (ConfigurableApplicationContext context = withSpringApplication ? run(listener) : refresh(listener)) {
            callbacks.elected.join();

            assertThat(callbacks.calls).containsExactly("run once", "refreshed", "elected");
            assertThat(context.isRunning()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void listenerOfTheRefreshCanWaitForCallback() {
        run(context -> callbacks.elected.join()).close();

        assertThat(callbacks.calls).containsExactly("elected", "revoked");
    }

    @Test
    void failedRefreshLeavesNoCallbackWaiting() {
        assertThatThrownBy(() -> run(context -> {
                    awaitElection(context);
                    throw new IllegalStateException("listener failed");
                }))
                .hasMessage("listener failed");

        assertThat(callbacks.calls).containsExactly("elected", "revoked");
    }

    /** Returns once the node leads, and its callback has either run or is being delayed. */
    private void awaitElection(ApplicationContext context) {
        await().pollDelay(Duration.ZERO)
                .until(() ->
                        context.getBean(Leadership.class).isLeader() && (callbacks.elected.isDone() || isDelayed()));
    }

    private static boolean isDelayed() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.getClassName().endsWith(".RefreshGate"));
    }

    /** Also has a runner that waits for the callback. */
    private ConfigurableApplicationContext run(Consumer<ApplicationContext> listener) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .lazyInitialization(true)
                .properties(STORAGE, "spring.main.banner-mode=off")
                .initializers((GenericApplicationContext context) -> {
                    register(context, listener);
                    context.registerBean(ApplicationRunner.class, () -> arguments -> callbacks.elected.join());
                })
                .run();
    }

    private ConfigurableApplicationContext refresh(Consumer<ApplicationContext> listener) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(STORAGE).applyTo(context);
        context.register(Application.class);
        register(context, listener);
        context.refresh();
        return context;
    }

    private void register(GenericApplicationContext context, Consumer<ApplicationContext> listener) {
        context.registerBean(Callbacks.class, () -> callbacks);
        context.registerBean(RefreshListener.class, () -> new RefreshListener(listener));
    }

    record RefreshListener(Consumer<ApplicationContext> body) {

        @EventListener
        void on(ContextRefreshedEvent event) {
            body.accept(event.getApplicationContext());
        }
    }

    static class Callbacks {

        final List<String> calls = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> elected = new CompletableFuture<>();

        @OnLeaderElected
        void elected() {
            calls.add("elected");
            elected.complete(null);
        }

        @OnLeaderRevoked
        void revoked() {
            calls.add("revoked");
        }
    }

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Application {}
}
