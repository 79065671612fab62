package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.internal.jobs.launch.ContextJobs;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.spring.LeaderOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringUtils;

/** Different applications that end up in one cluster, because neither sets a cluster id. */
@ExtendWith(OutputCaptureExtension.class)
class SharedClusterTests {

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class));
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    @TempDir
    Path directory;

    @Test
    void secondApplicationInADirectoryIsRefusedAndLeavesItToTheFirst() {
        startOnFiles("orders");

        runner.withPropertyValues("omnipaxos.storage.directory=" + directory, "spring.application.name=billing")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("'orders'", "'billing'", directory.toString()));

        startOnFiles("orders");
    }

    @Test
    void testsOfAnApplicationWithoutANameMayHaveConfigurationsInSeveralPackages() {
        for (String name : List.of("com.example.shop", "com.example.shop.errors")) {
            runner.withPropertyValues("omnipaxos.storage.directory=" + directory)
                    .withInitializer(
                            context -> AutoConfigurationPackages.register((BeanDefinitionRegistry) context, name))
                    .run(context -> assertThat(context).hasNotFailed());
        }
    }

    @Test
    void restartAndConfirmedRenamingAreNoClash(CapturedOutput output) {
        startOnFiles("orders");

        startOnFiles("orders");
        startOnFiles("renamed", "omnipaxos.cluster-id=omnipaxos");

        assertThat(warnings(output)).isEmpty();
    }

    @Test
    void ownerThatCannotBeDeterminedDoesNotPreventTheStart(CapturedOutput output) throws IOException {
        Files.createDirectory(directory.resolve("application-name"));

        startOnFiles("orders");
        startOnFiles("${unset}");

        assertThat(warnings(output)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders     | mail        | omnipaxos.cluster-id=        | 1
            orders     | orders      | omnipaxos.cluster-id=        | 0
            orders old | orders mail | omnipaxos.cluster-id=        | 0
            ''         | mail        | omnipaxos.cluster-id=        | 0
            orders     | mail        | omnipaxos.cluster-id=shop    | 0
            orders     | mail        | spring.application.name=shop | 0
            """)
    void unnamedReplicaWarnsOnceIfItsLeaderHasOnlyOtherJobs(
            String ofLeader, String ofFollower, String property, int expected, CapturedOutput output) {
        replica(ofLeader, property).run(leader -> {
            await().until(leader.getBean(Leadership.class)::isLeader);
            replica(ofFollower, property).run(follower -> {
                await().until(() -> follower.getBean(JobService.class).records().size()
                        == leader.getBeansOfType(Yearly.class).size());
                NodeJobs jobs = ContextJobs.in(follower);

                for (long tick = 0; tick < Duration.ofMinutes(3).dividedBy(NodeJobs.TICK); tick++) {
                    jobs.timer().submit(jobs::tick).get();
                }
            });
        });

        assertThat(warnings(output))
                .hasSize(expected)
                .allSatisfy(line -> assertThat(line).contains("[orders.run]", "[mail.run]"));
    }

    private void startOnFiles(String name, String... properties) {
        runner.withPropertyValues("omnipaxos.storage.directory=" + directory, "spring.application.name=" + name)
                .withPropertyValues(properties)
                .run(context -> assertThat(context).hasNotFailed());
    }

    private ApplicationContextRunner replica(String beans, String property) {
        ApplicationContextRunner replica = runner.withPropertyValues("omnipaxos.mode=database", property)
                .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
                .withUserConfiguration(Scheduling.class);
        for (String bean : StringUtils.tokenizeToStringArray(beans, " ")) {
            replica = replica.withBean(bean, Yearly.class);
        }
        return replica;
    }

    private static List<String> warnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("WARN") && line.contains("omnipaxos.cluster-id"))
                .toList();
    }

    @EnableScheduling
    static class Scheduling {}

    static class Yearly {

        @LeaderOnly
        @Scheduled(cron = "@yearly")
        void run() {}
    }
}
