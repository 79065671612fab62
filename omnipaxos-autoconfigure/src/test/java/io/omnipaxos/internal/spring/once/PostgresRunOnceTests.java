package io.omnipaxos.internal.spring.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.RunOnceTasks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("long")
class PostgresRunOnceTests {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer();

    @Test
    void aTransactionWithAFailedStatementDoesNotCompleteItsId() {
        DataSource database = new DriverManagerDataSource(SERVER.url(SERVER.administrator()));
        JdbcTemplate jdbc = new JdbcTemplate(database);
        JdbcTransactionManager manager = new JdbcTransactionManager(database);
        jdbc.execute("create table seeds (id int primary key)");
        Runnable catching = () -> assertThatExceptionOfType(DuplicateKeyException.class)
                .isThrownBy(() -> jdbc.update("insert into seeds values (0), (0)"));

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.storage.type=memory")
                .withBean(JdbcTransactionManager.class, () -> manager)
                .withUserConfiguration(Work.class)
                .run(context -> {
                    RunOnceTasks once = context.getBean(RunOnceTasks.class);
                    Consumer<Runnable> inCallersTransaction = body -> new TransactionTemplate(manager)
                            .executeWithoutResult(status -> once.run("task", Duration.ofMinutes(1), body::run));
                    for (Consumer<Runnable> call :
                            List.<Consumer<Runnable>>of(context.getBean(Work.class)::seed, inCallersTransaction)) {
                        assertThatExceptionOfType(UnexpectedRollbackException.class)
                                .isThrownBy(() -> call.accept(catching))
                                .withMessageContaining("ON CONFLICT");

                        call.accept(() -> jdbc.update("insert into seeds values (1)"));
                        assertThat(jdbc.update("delete from seeds")).isOne();
                    }
                });
    }

    @EnableTransactionManagement
    static class Work {

        @RunOnce(value = "seed", waitFor = "1m")
        @Transactional
        public void seed(Runnable body) {
            body.run();
        }
    }
}
