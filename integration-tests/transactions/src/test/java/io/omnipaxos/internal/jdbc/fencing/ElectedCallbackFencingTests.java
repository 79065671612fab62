package io.omnipaxos.internal.jdbc.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnipaxos.spring.FakeLeadership;
import io.omnipaxos.spring.LeaderElectedEvent;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.StaleTokenException;
import io.omnipaxos.spring.Unfenced;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Transactional;

/** A former leader has an open transaction while a real node is elected, and loads the last invoice number. */
class ElectedCallbackFencingTests {

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=60");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    @TempDir
    Path directory;

    @BeforeEach
    void createTable() {
        jdbc.execute("create table invoice (n int)");
    }

    @ParameterizedTest
    @ValueSource(classes = {Callback.class, ListenerMethod.class, ListenerBean.class})
    void formerLeaderCannotCommitAfterTheLoad(Class<? extends Loader> loader) {
        assertThat(commitAfterTheLoadOf(loader)).isInstanceOf(StaleTokenException.class);
        assertThat(jdbc.queryForList("select n from invoice")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {UnfencedCallback.class, UnfencedListener.class})
    void unfencedLoadFencesOutNobody(Class<? extends Loader> loader) {
        assertThat(commitAfterTheLoadOf(loader)).isNull();
    }

    @ParameterizedTest
    @ValueSource(classes = {WritingCallback.class, WritingListener.class})
    void writeWithoutTheTableFailsTheStartup(Class<?> bean) {
        replicaWithoutTable()
                .withBean(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                failure -> assertThat(
                                                failure.faults().getFirst().action())
                                        .contains("CREATE TABLE", "@Unfenced")));
    }

    @ParameterizedTest
    @ValueSource(classes = {Callback.class, ListenerMethod.class})
    void readNeedsNoTable(Class<?> bean) {
        replicaWithoutTable().withBean(bean).run(context -> assertThat(context).hasNotFailed());
    }

    private ApplicationContextRunner replicaWithoutTable() {
        return Applications.on(database, new FakeLeadership())
                .withBean(JdbcTemplate.class, () -> jdbc)
                .withPropertyValues("omnipaxos.mode=database", "omnipaxos.fencing.initialize-schema=never");
    }

    private Throwable commitAfterTheLoadOf(Class<? extends Loader> loader) {
        // Uses up token 1, which the former leader then has.
        elect(UnfencedCallback.class);
        return catchThrowable(() -> Applications.on(database, new FakeLeadership().lead(1))
                .withBean(BareWork.class)
                .withBean(FakeLocks.class)
                .run(former -> former.getBean(BareWork.class).leaderInTransaction(() -> {
                    jdbc.update("insert into invoice values (1)");
                    CompletableFuture.runAsync(() -> elect(loader), Thread.ofPlatform()::start)
                            .join();
                })));
    }

    private void elect(Class<? extends Loader> loader) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
                .withPropertyValues("omnipaxos.single-node=true", "omnipaxos.storage.directory=" + directory)
                .withBean(JdbcTemplate.class, () -> new JdbcTemplate(database))
                .withBean(loader)
                .run(successor -> assertThat(successor.getBean(loader).loaded.get(30, TimeUnit.SECONDS))
                        .isZero());
    }

    abstract static class Loader {

        final CompletableFuture<Integer> loaded = new CompletableFuture<>();

        @Autowired
        JdbcTemplate jdbc;

        void load() {
            loaded.complete(jdbc.queryForObject("select coalesce(max(n), 0) from invoice", Integer.class));
        }
    }

    static class Callback extends Loader {

        @OnLeaderElected
        void elected() {
            load();
        }
    }

    static class ListenerMethod extends Loader {

        @EventListener(LeaderElectedEvent.class)
        void elected() {
            load();
        }
    }

    static class ListenerBean extends Loader
            implements ApplicationListener<PayloadApplicationEvent<LeaderElectedEvent>> {

        @Override
        public void onApplicationEvent(PayloadApplicationEvent<LeaderElectedEvent> event) {
            load();
        }
    }

    @Unfenced
    static class UnfencedCallback extends Callback {}

    static class UnfencedListener extends Loader {

        @Unfenced
        @EventListener(LeaderElectedEvent.class)
        void elected() {
            load();
        }
    }

    record WritingCallback(JdbcTemplate jdbc) {

        @OnLeaderElected
        void elected() {
            jdbc.update("delete from invoice");
        }
    }

    static class WritingListener {

        @Transactional
        @EventListener(LeaderElectedEvent.class)
        public void elected() {}
    }
}
