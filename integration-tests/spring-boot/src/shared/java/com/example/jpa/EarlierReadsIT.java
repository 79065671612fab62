package com.example.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration;
import io.omnipaxos.spring.integration.OmniPaxosLockRegistry;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapKeyColumn;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.ParamDef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** Each test has loaded a cart before its lock, in an entity manager that is bound as with {@code spring.jpa.open-in-view}. */
@EnabledIf(value = "hasDatabase", disabledReason = "Runs in the modules with H2")
class EarlierReadsIT {

    private static final String URL = "jdbc:h2:mem:earlier-reads;DB_CLOSE_DELAY=-1";
    private static final String KEY = "cart";

    private static ConfigurableApplicationContext context;
    private static JdbcTemplate elsewhere;

    private final Shop shop = context.getBean(Shop.class);
    private final FencedLocks locks = context.getBean(FencedLocks.class);
    private final EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    private final TransactionTemplate transactions =
            new TransactionTemplate(context.getBean(JpaTransactionManager.class));
    private final EntityManager entities = factory.createEntityManager();
    private Cart cart;

    static boolean hasDatabase() {
        return ClassUtils.isPresent("org.h2.Driver", null);
    }

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--omnipaxos.storage.type=memory",
                        "--omnipaxos.single-node=true",
                        "--omnipaxos.session.duration=1m",
                        "--omnipaxos.fencing.initialize-schema=always");
        elsewhere = new JdbcTemplate(new DriverManagerDataSource(URL));
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void loadCart() {
        elsewhere.execute("""
                delete from tag; delete from step; delete from amount; delete from item; delete from cart; delete from customer;
                insert into customer (id, credit, version) values (1, 0, 0), (2, 0, 0);
                insert into cart (id, total, city, street, customer_id, picture) values (1, 0, 'old', 'old', 1, X'01');
                insert into tag (cart, tag) values (1, 'a'), (1, 'b');
                insert into item (id, cart_id) values (1, 1)""");
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
        cart = entities.find(Cart.class, 1);
    }

    @AfterEach
    void noLockIsLeft() {
        TransactionSynchronizationManager.unbindResource(factory);
        entities.close();
        locks.tryLock(KEY).orElseThrow().close();
    }

    @Test
    void anUpdateOfThePreviousHolderIsNotLost() {
        elsewhere.update("update cart set total = 5");

        shop.locked(() -> cart.total++);

        assertThat(stored("select total from cart")).containsExactly("6");
    }

    @Test
    void aCallersTransactionKeepsItsOwnChanges() {
        transactions.executeWithoutResult(status -> {
            cart.address.street = "own";
            elsewhere.update("update cart set total = 5");
            shop.locked(() -> cart.total++);
        });

        assertThat(stored("select street || total from cart")).containsExactly("own6");
    }

    @Test
    void referencesAreReplaced() {
        elsewhere.update("update cart set customer_id = 2");

        shop.locked(() -> cart.address.street = "of" + cart.customer.id);

        assertThat(stored("select city || street from cart")).containsExactly("oldof2");
    }

    @Test
    void collectionsAreUpdatedInPlace() {
        List<String> tags = cart.tags;
        assertThat(List.of(tags.size(), cart.steps.size(), cart.amounts.size(), cart.items.size()))
                .containsExactly(2, 0, 0, 1);
        elsewhere.execute("""
                insert into tag (cart, tag) values (1, 'c'); insert into step (cart, place, step) values (1, 0, 'first');
                insert into amount (cart, name, amount) values (1, 'tax', 5); insert into item (id, cart_id) values (2, 1)""");

        shop.locked(() -> {
            tags.add("d");
            cart.steps.add("second");
            cart.amounts.merge("tax", 1, Integer::sum);
            cart.total = cart.items.size();
        });

        assertThat(stored("select tag from tag order by 1")).containsExactly("a", "b", "c", "d");
        assertThat(stored("select step from step order by place")).containsExactly("first", "second");
        assertThat(stored("select amount from amount")).containsExactly("6");
        assertThat(stored("select total from cart")).containsExactly("2");
        assertThat(cart.items).allMatch(entities::contains);
    }

    @Test
    void whatWasCopiedIsNotWrittenBack() {
        assertThat(cart.tags).hasSize(2);
        elsewhere.execute("update cart set total = 1; delete from tag where tag = 'a'");

        shop.locked(() -> elsewhere.execute("update cart set total = 2; delete from tag"));

        assertThat(stored("select total from cart")).containsExactly("2");
        assertThat(stored("select tag from tag")).isEmpty();
    }

    @Test
    void aLoopWithALockForEachElementContinuesOverTheFormerElements() {
        List<String> visited = new ArrayList<>();

        for (String tag : cart.tags) {
            elsewhere.update("insert into tag (cart, tag) values (1, ?)", tag + tag);
            shop.locked(() -> visited.add(tag));
        }

        assertThat(visited).containsExactlyInAnyOrder("a", "b");
        assertThat(cart.tags).containsExactlyInAnyOrder("a", "b", "aa", "bb");
    }

    @Test
    void aRemovalThroughAnOlderIteratorIsRefused() {
        Iterator<String> tags = cart.tags.iterator();
        tags.next();
        elsewhere.update("insert into tag (cart, tag) values (1, 'c')");

        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> shop.locked(tags::remove))
                .withMessageContaining("Cart.tags was loaded before lock 'cart'");
    }

    @Test
    void aFilteredCollectionStaysFiltered() {
        entities.unwrap(Session.class).enableFilter("upTo").setParameter("last", 2);
        assertThat(cart.items).hasSize(1);
        elsewhere.update("insert into item (id, cart_id) values (2, 1), (3, 1)");

        shop.locked(() -> {});

        assertThat(cart.items).extracting(item -> item.id).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void anOldVersionStillFailsAnUpdate() {
        elsewhere.update("update customer set credit = 5, version = 1");

        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> shop.locked(() -> cart.customer.credit++));
        assertThat(stored("select credit from customer where id = 1")).containsExactly("5");
    }

    @Test
    void aValueThatHasChangedOnBothSidesIsRefused() {
        cart.total++;
        elsewhere.update("update cart set total = 1");

        assertRefused(() -> {}, "Cart.total was loaded before lock 'cart' was acquired, and has changed both");
    }

    @Test
    void aCollectionThatHasChangedOnBothSidesIsRefused() {
        cart.tags.add("c");
        elsewhere.update("delete from tag");

        assertRefused(() -> {}, "has changed both");
    }

    @Test
    void aReplacedCollectionCountsAsChanged() {
        cart.tags = new ArrayList<>(cart.tags);
        elsewhere.update("insert into tag (cart, tag) values (1, 'c')");

        assertRefused(() -> {}, "has changed both");
    }

    @Test
    void aChangedArrayIsRefused() {
        elsewhere.update("update cart set picture = X'02'");

        assertRefused(() -> {}, "has changed in the database, but is a mutable object");
        assertThat(cart.picture).containsExactly(1);
    }

    @Test
    void aChangedEmbeddedObjectIsRefused() {
        elsewhere.update("update cart set city = 'new'");

        assertRefused(() -> {}, "has changed in the database, but is a mutable object");
        assertThat(cart.address.city).isEqualTo("old");
    }

    @Test
    void aMissingRowIsRefusedUntilItsEntityIsDetached() {
        Item item = entities.find(Item.class, 1);
        elsewhere.update("delete from item");

        assertRefused(() -> {}, "its row is gone or hidden. If your own statement has done that, detach the entity");
        entities.detach(item);
        shop.locked(() -> {});
    }

    @Test
    void theCallersOwnRemovalsAndInsertsAreNoConflict() {
        transactions.executeWithoutResult(status -> {
            Item item = cart.items.iterator().next();
            cart.items.clear();
            entities.remove(item);
            shop.locked(entities::flush);
            Cart added = new Cart();
            added.id = 2;
            entities.persist(added);
            locks.tryLock("unflushed").orElseThrow().close();
            entities.flush();
            locks.tryLock("flushed").orElseThrow().close();
            added.address.city = "new";
        });

        assertThat(stored("select id from item")).isEmpty();
        assertThat(stored("select city from cart where id = 2")).containsExactly("new");
    }

    @Test
    void aRefusalHoldsForTheSameKeyAgain() {
        Lock lock = new OmniPaxosLockRegistry(locks).obtain(KEY);
        transactions.executeWithoutResult(status -> {
            cart.total++;
            elsewhere.update("update cart set total = 1");

            assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(lock::lock);
            assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(lock::lock);
        });
    }

    @Test
    void anAdapterAlsoReadsAgain() {
        Lock lock = new OmniPaxosLockRegistry(locks).obtain(KEY);
        elsewhere.update("update cart set total = 5");

        lock.lock();
        lock.unlock();

        assertThat(cart.total).isEqualTo(5);
    }

    @Test
    void acquireIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> locks.acquire(KEY, Duration.ZERO))
                .withMessageContaining("Use tryLock");
    }

    @Test
    void reactiveMethodsAndRunOnceWorkAreNotRefused() {
        Runnable once = () -> cart.total = 7;
        cart.total++;
        elsewhere.update("update cart set total = 1");

        assertThat(shop.reactive().block()).isEqualTo("ran");
        shop.once(once);

        assertThat(cart.total).isEqualTo(7);
    }

    @Test
    void aLargePersistenceContextGetsAnyNumberOfLocks() {
        elsewhere.update("insert into item (id) select x from system_range(2, 2001)");
        entities.createQuery("from item", Item.class).getResultList();

        for (int lock = 0; lock < 12; lock++) {
            elsewhere.update("update cart set total = total + 1");
            locks.tryLock(KEY).orElseThrow().close();
        }

        assertThat(cart.total).isEqualTo(12);
    }

    private void assertRefused(Runnable work, String message) {
        assertThatExceptionOfType(OptimisticLockingFailureException.class)
                .isThrownBy(() -> shop.locked(work))
                .withMessageContainingAll(message, "spring.jpa.open-in-view=false");
    }

    private static List<String> stored(String query) {
        return elsewhere.queryForList(query, String.class);
    }

    static class Shop {

        @Exclusive(key = "'cart'")
        @Transactional
        public void locked(Runnable work) {
            work.run();
        }

        @Exclusive(key = "'cart'")
        public Mono<String> reactive() {
            return Mono.just("ran");
        }

        @RunOnce(value = "once", waitFor = "1m")
        public void once(Runnable work) {
            work.run();
        }
    }

    @Entity(name = "cart")
    @FilterDef(name = "upTo", parameters = @ParamDef(name = "last", type = Integer.class))
    static class Cart {

        @Id
        int id;

        int total;
        byte[] picture;

        @Embedded
        Address address = new Address();

        @ManyToOne
        Customer customer;

        @OneToMany(mappedBy = "cart")
        @Filter(name = "upTo", condition = "id <= :last")
        Set<Item> items = new HashSet<>();

        @ElementCollection
        @CollectionTable(name = "tag", joinColumns = @JoinColumn(name = "cart"))
        @Column(name = "tag")
        List<String> tags = new ArrayList<>();

        @ElementCollection
        @CollectionTable(name = "step", joinColumns = @JoinColumn(name = "cart"))
        @OrderColumn(name = "place")
        @Column(name = "step")
        List<String> steps = new ArrayList<>();

        @ElementCollection
        @CollectionTable(name = "amount", joinColumns = @JoinColumn(name = "cart"))
        @MapKeyColumn(name = "name")
        @Column(name = "amount")
        Map<String, Integer> amounts = new HashMap<>();
    }

    @Embeddable
    static class Address {

        String city;
        String street;
    }

    @Entity(name = "item")
    static class Item {

        @Id
        int id;

        @ManyToOne
        Cart cart;
    }

    @Entity(name = "customer")
    static class Customer {

        @Id
        int id;

        int credit;

        @Version
        int version;
    }

    @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class)
    @EnableTransactionManagement(proxyTargetClass = true)
    @Import(Shop.class)
    static class Application {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource(URL);
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
            bean.setDataSource(dataSource);
            bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            bean.setManagedTypes(
                    PersistenceManagedTypes.of(Cart.class.getName(), Item.class.getName(), Customer.class.getName()));
            bean.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
            return bean;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }
}
