package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnipaxos.internal.jdbc.SpringJdbc;
import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.util.StringUtils;

/** An application with transactions but without Spring JDBC, as with MongoDB. */
class WithoutJdbcTests {

    @Test
    void formerLeaderCannotCommit() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry :
                StringUtils.delimitedListToStringArray(System.getProperty("java.class.path"), File.pathSeparator)) {
            if (!Path.of(entry).getFileName().toString().startsWith("spring-jdbc-")) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
        }
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            Callable<?> application =
                    (Callable<?>) BeanUtils.instantiateClass(loader.loadClass(Application.class.getName()));

            assertThat(application.call())
                    .asString()
                    .contains("StaleGrantException", "its leadership or lock has ended");
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    static class Application implements Callable<Throwable> {

        @Override
        public Throwable call() {
            assertThat(SpringJdbc.IS_PRESENT).isFalse();
            FakeLeadership leadership = new FakeLeadership().lead(1);
            try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
                TestPropertyValues.of("omnipaxos.enabled=false").applyTo(context);
                context.registerBean(FakeLeadership.class, () -> leadership);
                context.register(
                        FakeLocks.class,
                        FencingSetupTests.OtherResource.class,
                        BareWork.class,
                        Transactions.class,
                        OmniPaxosAutoConfiguration.class);
                context.refresh();
                BareWork work = context.getBean(BareWork.class);

                work.leaderInTransaction(() -> work.locked(() -> {}));
                return catchThrowable(() -> work.leaderInTransaction(() -> leadership.lead(2)));
            }
        }
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Transactions {}
}
