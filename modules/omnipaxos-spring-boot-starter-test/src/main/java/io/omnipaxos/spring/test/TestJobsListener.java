package io.omnipaxos.spring.test;

import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Mutes the timers of jobs during a test that injects {@link TestJobs}. Other tests of the same context keep theirs. */
final class TestJobsListener extends AbstractTestExecutionListener {

    /** Around {@link TestLeadershipResetListener}, so that the timers return when the leadership has ended. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 1;
    }

    @Override
    public void beforeTestMethod(TestContext testContext) {
        with(
                testContext,
                jobs -> jobs.beforeTest(
                        takesJobs(testContext.getTestMethod()) || injectsJobs(testContext.getTestClass())));
    }

    @Override
    public void afterTestMethod(TestContext testContext) {
        with(testContext, jobs -> jobs.muteTimers(false));
    }

    private static boolean injectsJobs(Class<?> testClass) {
        List<Class<?>> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(testClass, field -> fields.add(field.getType()));
        return fields.contains(TestJobs.class)
                || (ClassUtils.isInnerClass(testClass) && injectsJobs(testClass.getEnclosingClass()));
    }

    private static boolean takesJobs(Executable method) {
        return Arrays.asList(method.getParameterTypes()).contains(TestJobs.class);
    }

    private static void with(TestContext testContext, Consumer<TestJobs> action) {
        if (testContext.hasApplicationContext()
                && testContext.getApplicationContext() instanceof ConfigurableApplicationContext context
                && context.isActive()) {
            context.getBeanProvider(TestJobs.class).ifUnique(action);
        }
    }
}
