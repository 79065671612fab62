package com.example.forms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.example.forms.Form.Kind;
import io.omnipaxos.spring.scheduling.JobStatus;
import io.omnipaxos.spring.scheduling.ScheduledJobs;
import io.omnipaxos.spring.test.AutoConfigureTestLeadership;
import io.omnipaxos.spring.test.TestJobs;
import io.omnipaxos.spring.test.TestLeadership;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Each form of Spring's annotations has the same effect with a guard as in an application without the starter. */
@EnabledIf(value = "hasDatabase", disabledReason = "Runs in the modules with H2")
class AnnotationFormsIT {

    private static final ConditionFactory SOON =
            await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(30));
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2021-06-01T12:00:00Z"), ZoneId.systemDefault());
    private static final Map<Form, List<String>> CONTROLS = new HashMap<>();

    private static CompiledForms compiled;

    static boolean hasDatabase() {
        return ClassUtils.isPresent("org.h2.Driver", null);
    }

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        compiled = new CompiledForms(directory);
    }

    @AfterAll
    static void close() throws IOException {
        compiled.close();
    }

    static Stream<Arguments> combinations() {
        return Form.all().stream()
                .flatMap(form -> Guard.of(form.kind()).stream()
                        .filter(guard -> guard != Guard.NONE)
                        .map(guard -> Arguments.of(guard, form)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("combinations")
    void theResultIsTheSameOrStartupGivesTheReason(Guard guard, Form form) {
        List<String> control = CONTROLS.computeIfAbsent(form, unknown -> observe(form, Guard.NONE));

        if (guard == Guard.TASK) {
            checkTask(form, control);
        } else if (guard == Guard.LEADER_ONLY || guard == Guard.FENCED) {
            checkLeaderOnly(form, guard, control);
        } else if (guard == Guard.FENCED_JOB
                && begins(control, "")
                && !form.source().matches(".*(IOException|readOnly = true\\) METHOD).*")) {
            // The documented difference: without a rule for it, a checked exception rolls back the transaction of a
            // job.
            String rolledBack = "IOException leaves " + (begins(control, "main") ? "[0, 1]" : "[1, 0]");
            assertThat(observe(form, guard))
                    .isEqualTo(control.stream()
                            .map(note -> note.startsWith("IOException") ? rolledBack : note)
                            .toList());
        } else {
            assertThat(observe(form, guard)).isEqualTo(control);
        }
    }

    /** Startup refuses work that would silently be lost on a follower. */
    private static void checkLeaderOnly(Form form, Guard guard, List<String> control) {
        if (form.source().matches(".*@TransactionalEventListener(?!.*BEFORE_COMMIT).*")) {
            assertRefused(form, guard, "listens after the commit");
        } else if (control.contains("[OneTimeTask]")) {
            assertRefused(form, guard, "runs only at startup");
        } else {
            assertThat(observe(form, guard)).isEqualTo(control);
        }
    }

    private static void assertRefused(Form form, Guard guard, String reason) {
        application(form, guard).run(context -> assertThat(context).getFailure().hasMessageContaining(reason));
    }

    private static void checkTask(Form form, List<String> control) {
        boolean transactional = begins(control, "") || form.source().contains("MANDATORY");
        if (form.kind() == Kind.ASYNC) {
            assertRefused(form, Guard.TASK, "is @Async");
        } else if (transactional) {
            boolean annotated = form.source().matches(".*Transactional\\b.*");
            assertRefused(form, Guard.TASK, annotated ? "is @Transactional" : "has transaction advice");
        } else {
            application(form, Guard.TASK).run(context -> assertThat(context).hasNotFailed());
        }
    }

    private static List<String> observe(Form form, Guard guard) {
        Probe.NOTES.clear();
        Probe.body =
                () -> Probe.note("runs on " + Thread.currentThread().getName().replaceAll("\\d", ""));
        application(form, guard).run(context -> {
            assertThat(context).hasNotFailed();
            if (guard != Guard.NONE) {
                assertThat(Probe.NOTES).as("work of a follower").isEmpty();
                context.getBean(TestLeadership.class).elect();
            }
            switch (form.kind()) {
                case TRANSACTION -> book(context, form, guard);
                case SCHEDULE -> runSchedule(context, guard);
                case EVENT -> publish(context);
                case ASYNC -> {
                    assertThat(call(context, guard)).isNull();
                    SOON.until(() -> !Probe.NOTES.isEmpty());
                }
                case MESSAGE -> {
                    SOON.until(() -> Probe.NOTES.size() == StringUtils.countOccurrencesOf(form.source(), "Listener("));
                    Probe.NOTES.sort(null);
                }
            }
        });
        return List.copyOf(Probe.NOTES);
    }

    /** Writes to both databases, and then returns or fails. */
    private static void book(ApplicationContext context, Form form, Guard guard) {
        List<Database> databases =
                List.of(context.getBean("main", Database.class), context.getBean("orders", Database.class));
        List<Boolean> prepared =
                databases.stream().map(Database::hasFencingTable).toList();
        for (Exception failure : Arrays.asList(null, new IllegalStateException(), new IOException())) {
            Probe.body = () -> {
                databases.forEach(database -> database.jdbc.update("insert into booking values (1)"));
                if (failure != null) {
                    throw failure;
                }
                return null;
            };
            Throwable thrown = call(context, guard);
            Probe.note((thrown == null ? "Success" : thrown.getClass().getSimpleName()) + " leaves "
                    + databases.stream()
                            .map(database -> database.jdbc.update("delete from booking"))
                            .toList());
        }
        boolean orders = begins(Probe.NOTES, "orders");
        // By default, only a method that is seen to use a database has its table checked at startup.
        boolean isAnnotated = form.source().matches("(?!class Base \\{ METHOD).*Transactional\\b.*");
        boolean isChecked = guard.isFenced() || (guard != Guard.NONE && isAnnotated);
        assertThat(prepared)
                .as("fencing tables after the startup")
                .containsExactly(isChecked && !orders, isChecked && orders);
    }

    /** Notes the first time of the repeated tasks or of the job, and runs the method on its scheduler. */
    private static void runSchedule(ApplicationContext context, Guard guard) {
        List<Task> tasks = context.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                .map(ScheduledTask::getTask)
                .toList();
        Probe.note(tasks.stream()
                .map(task -> task.getClass().getSimpleName())
                .sorted()
                .toList());
        Optional<Instant> first =
                tasks.stream().flatMap(AnnotationFormsIT::firstTime).min(Instant::compareTo);
        if (first.isEmpty()) {
            context.getBeanProvider(ScheduledJobs.class)
                    .ifAvailable(jobs -> assertThat(jobs.all()).allMatch(job -> job.nextRun() == null));
            return;
        }
        if (guard == Guard.NONE) {
            Probe.note(first.get());
            TaskSchedulerRouter router = new TaskSchedulerRouter();
            router.setBeanFactory(context.getAutowireCapableBeanFactory());
            var unused = router.schedule(tasks.get(0).getRunnable(), CLOCK.instant());
        } else {
            ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
            Probe.note(SOON.until(() -> jobs.find("work.run").map(JobStatus::nextRun), Optional::isPresent)
                    .get());
            jobs.requestRun("work.run").join();
        }
        SOON.until(() -> Probe.NOTES.size() == 3);
    }

    private static Stream<Instant> firstTime(Task task) {
        if (task instanceof CronTask cron) {
            return Stream.of(cron.getTrigger().nextExecution(new SimpleTriggerContext(CLOCK)));
        }
        return task instanceof IntervalTask periodic
                ? Stream.of(CLOCK.instant().plus(periodic.getInitialDelayDuration()))
                : Stream.empty();
    }

    private static void publish(ApplicationContext context) {
        context.publishEvent(1);
        for (String outcome : List.of("committed", "rolled back")) {
            new TransactionTemplate(context.getBean("main", Database.class)).executeWithoutResult(status -> {
                context.publishEvent(outcome);
                Probe.note("published");
                if (outcome.equals("rolled back")) {
                    status.setRollbackOnly();
                }
            });
            Probe.note(outcome);
        }
    }

    /** Returns the exception of the method, or null. */
    private static Throwable call(ApplicationContext context, Guard guard) {
        if (guard == Guard.FENCED_JOB) {
            return context.getBean(TestJobs.class)
                    .run("job", CLOCK.instant().plusSeconds(Probe.NOTES.size()))
                    .failure();
        }
        Object work = context.getBean("work");
        return catchThrowable(() ->
                AopUtils.invokeJoinpointUsingReflection(work, work.getClass().getMethod("run"), new Object[0]));
    }

    private static boolean begins(List<String> notes, String database) {
        return notes.stream().anyMatch(note -> note.contains(database + " begins "));
    }

    private static ApplicationContextRunner application(Form form, Guard guard) {
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withClassLoader(compiled)
                .withPropertyValues(Form.PROPERTIES.toArray(String[]::new))
                .withBean("main", Database.class, () -> new Database("main"), bean -> bean.setPrimary(true))
                .withBean("orders", Database.class, () -> new Database("orders"))
                .withBean(
                        "taskScheduler",
                        ThreadPoolTaskScheduler.class,
                        AnnotationFormsIT::scheduler,
                        bean -> bean.setPrimary(true))
                .withBean("other", ThreadPoolTaskScheduler.class, AnnotationFormsIT::scheduler)
                .withBean("work", compiled.type(form, guard, "Work"))
                .withUserConfiguration(
                        form.source().contains("class Setup")
                                ? compiled.type(form, guard, "Setup")
                                : form.kind() == Kind.MESSAGE ? Brokers.class : Setup.class);
        return guard == Guard.NONE
                ? application
                : application
                        .withUserConfiguration(Starter.class)
                        .withBean(TestJobs.class)
                        .withPropertyValues("omnipaxos.enabled=false", "omnipaxos.scheduling.record-runs=true");
    }

    private static ThreadPoolTaskScheduler scheduler() {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setClock(CLOCK);
        return scheduler;
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    @EnableAsync(proxyTargetClass = true)
    @EnableScheduling
    static class Setup {}

    @AutoConfigureTestLeadership
    static class Starter {}
}
