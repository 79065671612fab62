package io.omnipaxos.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnipaxos.fixtures.PostgresServer;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.transactions.Shop.Article;
import io.omnipaxos.transactions.Shop.Credit;
import io.omnipaxos.transactions.Shop.Customer;
import io.omnipaxos.transactions.Shop.Invoice;
import io.omnipaxos.transactions.Shop.Label;
import io.omnipaxos.transactions.Shop.Meter;
import io.omnipaxos.transactions.Shop.Money;
import io.omnipaxos.transactions.Shop.Seat;
import io.omnipaxos.transactions.Shop.SeatId;
import io.omnipaxos.transactions.Shop.Secret;
import io.omnipaxos.transactions.Shop.Total;
import io.omnipaxos.transactions.Shop.Wallet;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.SqlSessionFactory;
import org.hibernate.Interceptor;
import org.hibernate.Session;
import org.hibernate.type.Type;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What a lock may do to the objects that its caller has loaded, in an entity manager that is bound as with open-in-view. */
@Tag("long")
@ExtendWith(Silence.class)
class LoadedObjectsTests {

    @RegisterExtension
    static final PostgresServer SERVER = new PostgresServer("fsync=off");

    private static final String PART = "may have been loaded only in part";

    private static AnnotationConfigApplicationContext context;

    private final FencedLocks locks = context.getBean(FencedLocks.class);
    private final EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    private final TransactionTemplate transactions =
            new TransactionTemplate(context.getBean(JpaTransactionManager.class));
    private final EntityManager entities = factory.createEntityManager();

    @BeforeAll
    static void start() {
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "omnipaxos.storage.type=memory",
                        "omnipaxos.single-node=true",
                        "omnipaxos.election-tick-timeout=200")
                .applyTo(context);
        context.register(Configuration.class);
        context.refresh();
        SERVER.execute("drop table total");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void bindEntityManager() {
        SERVER.execute("""
                truncate customer, label, invoice, wallet, meter, secret, article, seat cascade;
                insert into customer values (1); insert into wallet (id, cents) values (1, 0);
                insert into invoice (id, amount, paid, customer_id) values (1, 100, true, 1), (2, 30, false, 1)""");
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
    }

    @AfterEach
    void closeEntityManager() {
        TransactionSynchronizationManager.unbindResource(factory);
        entities.close();
    }

    @Test
    void partOfACollectionIsNotRefilled() {
        Customer customer = entities.createQuery(
                        "from customer c join fetch c.invoices i where not i.paid", Customer.class)
                .getSingleResult();

        assertRefused(PART, "with a query of their own");
        assertThat(amounts(customer)).containsExactly(30);
    }

    @Test
    void fetchedCollectionThatEqualsTheDatabaseIsAccepted() {
        Customer customer = entities.createQuery("from customer c join fetch c.invoices", Customer.class)
                .getSingleResult();

        lock();

        assertThat(amounts(customer)).containsExactly(30, 100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void inverseCollectionThatTheCallerHasReducedIsNotRefilled(boolean isCopied) {
        Customer customer = entities.find(Customer.class, 1);
        transactions.executeWithoutResult(_ -> {
            customer.invoices = isCopied ? new ArrayList<>(customer.invoices) : customer.invoices;
            customer.invoices.removeIf(invoice -> invoice.paid);
        });

        assertRefused(PART);
        assertThat(amounts(customer)).containsExactly(30);
    }

    @Test
    void collectionKeepsTheFiltersOfItsLoad() {
        Session session = entities.unwrap(Session.class);
        session.enableFilter("unpaid");
        Customer customer = entities.find(Customer.class, 1);
        assertThat(amounts(customer)).containsExactly(30);
        session.disableFilter("unpaid");
        SERVER.execute("insert into invoice (id, amount, paid, customer_id) values (3, 5, false, 1), (4, 7, true, 1)");

        lock();

        assertThat(amounts(customer)).containsExactly(5, 30);
    }

    @Test
    void lazyAndEagerCollectionsAreUpdatedByEachLock() {
        Customer customer = entities.find(Customer.class, 1);
        assertThat(customer.invoices).hasSize(2);

        for (int id = 3; id <= 4; id++) {
            SERVER.execute(
                    "insert into invoice (id, amount, paid, customer_id) values (" + id + ", 1, false, 1)",
                    "insert into customer_tags (customer_id, tags) values (1, '" + id + "')");
            lock();
        }

        assertThat(amounts(customer)).containsExactly(1, 1, 30, 100);
        assertThat(customer.tags).containsOnly("3", "4");
    }

    @Test
    void orderedCollectionGetsItsNewOrder() {
        Customer customer = entities.find(Customer.class, 1);
        assertThat(customer.invoices).extracting(invoice -> invoice.id).containsExactly(2, 1);
        SERVER.execute("update invoice set amount = 500 where id = 2");

        lock();

        assertThat(customer.invoices).extracting(invoice -> invoice.id).containsExactly(1, 2);
    }

    @Test
    void setFindsAnElementWhoseHashCodeHasChanged() {
        SERVER.execute(
                "insert into label (id, name) values (1, 'a'), (2, 'b')",
                "insert into customer_label (customer_id, labels_id) values (1, 1), (1, 2)");
        Customer customer = entities.find(Customer.class, 1);
        assertThat(customer.labels).hasSize(2);
        SERVER.execute("update label set name = name || 'x'");

        lock();
        transactions.executeWithoutResult(_ -> customer.labels.remove(entities.find(Label.class, 1)));

        assertThat(SERVER.query("select labels_id from customer_label")).containsExactly("2");
    }

    @Test
    void collectionOfANewEntityIsUpdated() {
        Customer customer = new Customer();
        customer.id = 2;
        save(customer);
        SERVER.execute("insert into invoice (id, amount, paid, customer_id) values (3, 5, false, 2)");

        lock();

        assertThat(amounts(customer)).containsExactly(5);
    }

    @Test
    void additionThatWasQueuedBeforeTheLoadStays() {
        Customer customer = entities.find(Customer.class, 1);
        Invoice added = new Invoice();
        added.id = 3;
        customer.invoices.add(added);
        assertThat(customer.invoices).hasSize(3);

        lock();

        assertThat(customer.invoices).hasSize(3).contains(added);
    }

    @Test
    void sharedValueIsReplacedAndNotChanged() {
        Money zero = new Money();
        Wallet wallet = new Wallet();
        wallet.id = 2;
        wallet.balance = zero;
        save(wallet);
        SERVER.execute("update wallet set cents = 500");

        lock();

        assertThat(wallet.balance.cents).isEqualTo(500);
        assertThat(zero.cents).isZero();
    }

    @Test
    void loadedMutableValueThatHasChangedIsRefusedBecauseTheCallerMayHaveKeptIt() {
        Money kept = entities.find(Wallet.class, 1).balance;
        SERVER.execute("update wallet set cents = 100");

        assertRefused("Wallet.balance", "is a mutable object");
        assertThat(kept.cents).isZero();
    }

    @Test
    void embeddedRecordIsReplaced() {
        Wallet wallet = entities.find(Wallet.class, 1);
        SERVER.execute("update wallet set credit = 7");

        lock();

        assertThat(wallet.credit).isEqualTo(new Credit(7));
    }

    @Test
    void changeOfAReplacedElementFailsTheFlush() {
        SERVER.execute("insert into wallet_coins (wallet_id, cents) values (1, 1)");
        Wallet wallet = entities.find(Wallet.class, 1);
        Money former = wallet.coins.getFirst();
        SERVER.execute("insert into wallet_coins (wallet_id, cents) values (1, 2)");
        lock();

        assertThatThrownBy(() -> transactions.executeWithoutResult(_ -> former.cents++))
                .rootCause()
                .hasMessageContaining("Get it from its entity again");
    }

    @Test
    void timesAreComparedAsTheDatabaseStoresThem() {
        OffsetDateTime opened = OffsetDateTime.parse("2030-05-01T00:30+02:00");
        Instant precise = Instant.ofEpochSecond(1, 123_456_789);
        Wallet wallet = new Wallet();
        wallet.id = 2;
        wallet.opened = opened;
        wallet.history.add(precise);
        save(wallet);

        lock();

        assertThat(wallet.opened).isSameAs(opened);
        assertThat(wallet.history).containsExactly(precise);
    }

    @Test
    void postLoadIsCalledOnlyForAChange() {
        SERVER.execute("insert into meter (id, stored, unit) values (1, '1', 'kg'), (2, '1', null)");
        Meter changed = entities.find(Meter.class, 1);
        Meter unchanged = entities.find(Meter.class, 2);
        SERVER.execute("update meter set stored = '2' where id = 1");
        Meter.loads = 0;

        lock();

        assertThat(List.of(changed.reading, unchanged.reading, Meter.loads)).containsExactly(2, 1, 1);
        assertThat(unchanged.unit).isEqualTo("kWh");
    }

    @Test
    void refusalChangesNoEntity() {
        SERVER.execute("insert into meter (id, stored) values (1, '1')");
        Wallet wallet = entities.find(Wallet.class, 1);
        Meter meter = entities.find(Meter.class, 1);
        Credit credit = wallet.credit;
        SERVER.execute("update wallet set credit = 7", "update meter set stored = '2'");

        assertRefused("Meter.unit", "@PostLoad cannot be called");
        assertThat(wallet.credit).isSameAs(credit);
        assertThat(meter.stored).isEqualTo("1");
    }

    @Test
    void interceptorDecodesTheStoredValue() {
        SERVER.execute("insert into secret (id, text) values (1, 'OLD'), (2, 'OLD')");
        List<Secret> secrets =
                entities.createQuery("from secret order by id", Secret.class).getResultList();
        SERVER.execute("update secret set text = 'NEW' where id = 2");

        lock();

        assertThat(secrets).extracting(secret -> secret.text).containsExactly("old", "new");
    }

    @Test
    void largeObjectsAreReadOutsideATransaction() {
        SERVER.execute(
                "insert into article (id, body, picture) values (1, lo_from_bytea(0, 'old'), lo_from_bytea(0, 'old'))");
        Article article = transactions.execute(_ -> entities.find(Article.class, 1));
        SERVER.execute("update article set body = lo_from_bytea(0, 'new'), picture = lo_from_bytea(0, 'new')");

        lock();

        assertThat(article.body).isEqualTo("new");
        assertThat(transactions.<String>execute(_ -> pictureOf(article))).isEqualTo("new");
    }

    @Test
    void entityWithAnIdClassIsUpdated() {
        SERVER.execute("insert into seat (line, place, price) values (1, 2, 0)");
        Seat seat = entities.find(Seat.class, new SeatId(1, 2));
        SERVER.execute("update seat set price = 5");

        lock();

        assertThat(seat.price).isEqualTo(5);
    }

    @Test
    void computedValueIsNotReplaced() {
        Invoice invoice = (Invoice) entities.createNativeQuery(
                        "select id, paid, customer_id, amount * 2 amount from invoice where id = 1", Invoice.class)
                .getSingleResult();

        assertRefused("Invoice.amount", "native query");
        assertThat(invoice.amount).isEqualTo(200);
    }

    @Test
    void changeOfAReadOnlyEntityIsNotUndone() {
        Invoice invoice = entities.find(Invoice.class, 1);
        entities.unwrap(Session.class).setReadOnly(invoice, true);
        invoice.amount = 0;

        assertRefused("Invoice.amount", "read-only");
    }

    @Test
    void entityThatALockHasFoundEqualToItsRowIsUpdatedByTheNext() {
        Invoice ofSql = (Invoice) entities.createNativeQuery("select * from invoice where id = 1", Invoice.class)
                .getSingleResult();
        Invoice readOnly = entities.find(Invoice.class, 2);
        entities.unwrap(Session.class).setReadOnly(readOnly, true);
        lock();
        SERVER.execute("update invoice set amount = 5");

        lock();

        assertThat(List.of(ofSql.amount, readOnly.amount)).containsOnly(5);
    }

    @Test
    void entityWithoutATableIsRefusedWithTheFix() {
        entities.createNativeQuery("select 1 id, sum(amount) amount from invoice", Total.class)
                .getResultList();

        assertRefused("Total", "use a projection");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void myBatisReadsAgain(boolean blocks) throws Exception {
        SqlSessionFactoryBean bean = new SqlSessionFactoryBean();
        bean.setDataSource(context.getBean(DataSource.class));
        SqlSessionFactory sessions = bean.getObject();
        sessions.getConfiguration().addMapper(Wallets.class);
        Wallets wallets = new SqlSessionTemplate(sessions).getMapper(Wallets.class);

        transactions.executeWithoutResult(_ -> {
            assertThat(wallets.cents()).isZero();
            SERVER.execute("update wallet set cents = 5");
            if (blocks) {
                lock();
            } else {
                locks.acquire("shop", Duration.ZERO).join().orElseThrow().close();
            }
            assertThat(wallets.cents()).isEqualTo(5);
        });
    }

    private void lock() {
        locks.tryLock("shop").orElseThrow().close();
    }

    private void save(Object entity) {
        transactions.executeWithoutResult(_ -> entities.persist(entity));
    }

    private void assertRefused(String... parts) {
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(this::lock)
                .withMessageContainingAll(parts);
    }

    private static List<Integer> amounts(Customer customer) {
        return customer.invoices.stream()
                .map(invoice -> invoice.amount)
                .sorted()
                .toList();
    }

    private static String pictureOf(Article article) {
        try {
            return new String(article.picture.getBytes(1, 3), StandardCharsets.UTF_8);
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    interface Wallets {

        @Select("select cents from wallet")
        int cents();
    }

    static class Decoder implements Interceptor {

        @Override
        public boolean onLoad(Object entity, Object id, Object[] state, String[] names, Type[] types) {
            if (entity instanceof Secret) {
                state[0] = state[0].toString().toLowerCase(Locale.ROOT);
            }
            return entity instanceof Secret;
        }
    }

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    static class Configuration {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource(SERVER.url(SERVER.administrator()));
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
            bean.setDataSource(dataSource);
            bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            bean.setManagedTypes(PersistenceManagedTypes.of(Stream.of(Shop.class.getDeclaredClasses())
                    .filter(type -> type.isAnnotationPresent(Entity.class))
                    .map(Class::getName)
                    .toArray(String[]::new)));
            bean.setJpaPropertyMap(Map.of(
                    "hibernate.hbm2ddl.auto", "create-only", "hibernate.session_factory.interceptor", new Decoder()));
            return bean;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }
}
