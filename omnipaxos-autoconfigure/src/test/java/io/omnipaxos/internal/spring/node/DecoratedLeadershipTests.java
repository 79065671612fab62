package io.omnipaxos.internal.spring.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;

import io.omnipaxos.internal.leadership.work.AdmittedWork;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.WorkContext;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.WhileLeader;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The application replaces the {@link Leadership} bean with a decorator, which the library must not bypass. */
@ParameterizedClass
@ValueSource(strings = {"wrapper", "proxy", "spy"})
class DecoratedLeadershipTests {

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final AtomicBoolean vetoed = new AtomicBoolean();
    private final AtomicInteger openAdmissions = new AtomicInteger();
    private final CompletableFuture<AdmittedWork> task = new CompletableFuture<>();
    private final AtomicInteger runs = new AtomicInteger();

    @Parameter
    String kind;

    @BeforeEach
    void start() {
        TestPropertyValues.of("omnipaxos.storage.type=memory").applyTo(context);
        context.registerBean(
                Leadership.class,
                () -> decorate(context.getBean(RestartableNode.class).leadership()));
        context.registerBean(Work.class, () -> new Work(task, runs));
        context.register(
                AopAutoConfiguration.class, LifecycleAutoConfiguration.class, OmniPaxosAutoConfiguration.class);
        context.refresh();
        assertThat(task).succeedsWithin(Duration.ofSeconds(30));
    }

    @AfterEach
    void close() {
        context.close();
    }

    @Test
    void aTaskRunsAsContinuousWorkUnderTheDecoratedAdmission() {
        assertThat(openAdmissions).hasValue(1);
        assertThat(task.join().isAwaited()).isFalse();

        context.close();

        assertThat(openAdmissions).hasValue(0);
    }

    @Test
    void theDecoratorCanRefuseWorkThatTheNodeBegins() {
        context.getBean(Work.class).run();
        vetoed.set(true);
        context.getBean(Work.class).run();

        assertThat(runs).hasValue(1);
    }

    @Test
    void onlyTheApplicationsOwnChecksMakeWorkDependOnItsToken() {
        Leadership leadership = context.getBean(Leadership.class);

        leadership.run(token -> {
            context.getBean(Work.class).run();
            assertThat(runs).hasValue(1);
            assertThat(currentWork().dependsOnToken()).isFalse();

            assertThat(leadership.isLeader()).isTrue();
            assertThat(currentWork().dependsOnToken()).isTrue();
        });
    }

    private static AdmittedWork currentWork() {
        return WorkContext.current().values(AdmittedWork.class).iterator().next();
    }

    private Leadership decorate(Leadership target) {
        if (kind.equals("proxy")) {
            ProxyFactory proxy = new ProxyFactory(target);
            proxy.addAdvice((MethodInterceptor)
                    call -> call.getMethod().getName().equals("admit") ? admit(target) : call.proceed());
            return (Leadership) proxy.getProxy();
        }
        Leadership decorator = kind.equals("spy") ? spy(target) : mock(Leadership.class, delegatesTo(target));
        doAnswer(call -> admit(target)).when(decorator).admit();
        return decorator;
    }

    private Admission admit(Leadership target) {
        if (vetoed.get()) {
            throw new NotLeaderException("vetoed", null);
        }
        Admission admission = target.admit();
        openAdmissions.incrementAndGet();
        return new Admission() {
            @Override
            public long fencingToken() {
                return admission.fencingToken();
            }

            @Override
            public Scope bind() {
                return admission.bind();
            }

            @Override
            public void close() {
                openAdmissions.decrementAndGet();
                admission.close();
            }
        };
    }

    static class Work implements CommandLineRunner {

        private final CompletableFuture<AdmittedWork> task;
        private final AtomicInteger runs;

        Work(CompletableFuture<AdmittedWork> task, AtomicInteger runs) {
            this.task = task;
            this.runs = runs;
        }

        @WhileLeader
        public void relay() throws InterruptedException {
            task.complete(currentWork());
            new CountDownLatch(1).await();
        }

        @LeaderOnly(otherwise = LeaderOnly.Otherwise.SKIP)
        @Override
        public void run(String... arguments) {
            runs.incrementAndGet();
        }
    }
}
