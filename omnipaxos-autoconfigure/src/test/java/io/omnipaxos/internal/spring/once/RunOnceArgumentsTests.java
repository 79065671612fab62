package io.omnipaxos.internal.spring.once;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.util.EventObject;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

@ExtendWith(OutputCaptureExtension.class)
class RunOnceArgumentsTests {

    private static final String WARNING = "is called with different arguments";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withPropertyValues("omnipaxos.storage.type=memory");

    @Test
    void warnsOnceOfACallForEachTenant(CapturedOutput output) {
        runner.withBean(Migration.class).run(context -> {
            Migration migration = context.getBean(Migration.class);
            migration.migrate("a", new EventObject(1));
            migration.migrate(new StringBuilder("a").toString(), new EventObject(2));
            assertThat(output).doesNotContain(WARNING);

            List.of("b", "c").forEach(tenant -> migration.migrate(tenant, new EventObject(3)));

            assertThat(output).containsOnlyOnce(WARNING).contains("RunOnceTasks");
        });
    }

    @Test
    void warnsOfARepeatedCallIfTheThreadSelectsTheDatabase(CapturedOutput output) {
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "tenant";
            }
        };
        routing.setTargetDataSources(Map.of());
        runner.withBean(Migration.class)
                .withBean(DataSource.class, () -> routing)
                .run(context -> {
                    Migration migration = context.getBean(Migration.class);
                    migration.migrate("a", new EventObject(1));
                    assertThat(output).doesNotContain("RunOnceTasks");

                    migration.migrate("a", new EventObject(2));
                    migration.migrate("a", new EventObject(3));

                    assertThat(output).containsOnlyOnce("is called again in an application with several tenants");
                });
    }

    @Test
    void reportsOnceThatACallIsSkipped(CapturedOutput output) {
        String skipped = "Skipped run-once work 'roles': it is already completed";
        runner.withBean(Migration.class).run(context -> {
            Migration migration = context.getBean(Migration.class);
            migration.migrate("a", new EventObject(1));
            assertThat(output).doesNotContain(skipped);

            migration.migrate("a", new EventObject(2));
            migration.migrate("a", new EventObject(3));

            assertThat(output).containsOnlyOnce(skipped);
        });
    }

    @Test
    void anExpressionAsIdLeadsToRunOnceTasks() {
        runner.withBean(Expression.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                failure ->
                                        assertThat(failure.faults().toString()).contains("use RunOnceTasks")));
    }

    static class Migration {

        @RunOnce(value = "roles", waitFor = "1m")
        void migrate(String tenant, EventObject event) {}
    }

    static class Expression {

        @RunOnce("roles-#{#tenant}")
        void migrate(String tenant) {}
    }
}
