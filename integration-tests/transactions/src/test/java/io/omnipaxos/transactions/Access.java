package io.omnipaxos.transactions;

import io.omnipaxos.internal.jdbc.fencing.connection.DataSourceProxies;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.Table;
import java.util.Map;
import java.util.function.LongConsumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.jooq.DSLContext;
import org.jooq.impl.DSL;
import org.jooq.tools.jdbc.JDBCUtils;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;

/** How the application reaches its database. */
enum Access {
    JDBC_TEMPLATE,
    JPA,
    /** Hibernate takes its connection for the first statement. */
    DELAYED_JPA,
    LAZY_PROXY,
    ROUTING,
    MYBATIS,
    JOOQ,
    LAZY_PROXY_WITH_ROUTING,
    DELAYED_JPA_WITH_ROUTING;

    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    /** The entity listener of a booking. */
    static final ThreadLocal<Runnable> AFTER_INSERT = ThreadLocal.withInitial(() -> () -> {});

    /** @param insert adds a row with an id to the table {@code booking} */
    record Client(DataSource source, PlatformTransactionManager manager, LongConsumer insert) {}

    boolean routes() {
        return this == ROUTING || this == LAZY_PROXY_WITH_ROUTING || this == DELAYED_JPA_WITH_ROUTING;
    }

    boolean delaysJpa() {
        return this == DELAYED_JPA || this == DELAYED_JPA_WITH_ROUTING;
    }

    Client connect(DataSource pool, DataSource ofTenant, String url) {
        DataSource source = routes() ? asBean(router(pool, ofTenant)) : pool;
        return switch (this) {
            case JDBC_TEMPLATE, ROUTING -> jdbc(source);
            case LAZY_PROXY, LAZY_PROXY_WITH_ROUTING -> jdbc(asBean(new LazyConnectionDataSourceProxy(source)));
            case JPA, DELAYED_JPA, DELAYED_JPA_WITH_ROUTING -> jpa(source);
            case MYBATIS -> myBatis(source);
            case JOOQ -> jooq(source, url);
        };
    }

    /** The clients are built before their context, which would give each data source this proxy. */
    static DataSource asBean(DataSource source) {
        return (DataSource) DataSourceProxies.inPlaceOf("dataSource", source);
    }

    private static DataSource router(DataSource pool, DataSource ofTenant) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        router.setDefaultTargetDataSource(pool);
        router.setTargetDataSources(Map.of(Database.TENANT, ofTenant));
        router.afterPropertiesSet();
        return router;
    }

    private static Client jdbc(DataSource source) {
        JdbcTemplate jdbc = new JdbcTemplate(source);
        return new Client(
                source, new JdbcTransactionManager(source), id -> jdbc.update("insert into booking values (?)", id));
    }

    /** Writes an even id at once, and an odd one with the commit. */
    private Client jpa(DataSource source) {
        LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
        bean.setDataSource(source);
        bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        bean.setManagedTypes(PersistenceManagedTypes.of(Booking.class.getName()));
        bean.setJpaPropertyMap(Map.of("hibernate.connection.provider_disables_autocommit", delaysJpa()));
        bean.afterPropertiesSet();
        EntityManagerFactory factory = bean.getObject();
        EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        return new Client(source, new JpaTransactionManager(factory), id -> {
            entities.persist(new Booking(id));
            if (id % 2 == 0) {
                entities.flush();
            }
        });
    }

    private static Client myBatis(DataSource source) {
        Configuration settings =
                new Configuration(new Environment("test", new SpringManagedTransactionFactory(), source));
        settings.addMapper(BookingMapper.class);
        BookingMapper mapper =
                new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(settings)).getMapper(BookingMapper.class);
        return new Client(source, new JdbcTransactionManager(source), mapper::insert);
    }

    private static Client jooq(DataSource source, String url) {
        DSLContext sql = DSL.using(new TransactionAwareDataSourceProxy(source), JDBCUtils.dialect(url));
        return new Client(
                source,
                new JdbcTransactionManager(source),
                id -> sql.insertInto(DSL.table("booking")).values(id).execute());
    }

    interface BookingMapper {

        @Insert("insert into booking values (#{id})")
        void insert(long id);
    }

    @Entity
    @Table(name = "booking")
    static class Booking {

        @Id
        long id;

        Booking() {}

        Booking(long id) {
            this.id = id;
        }

        @PostPersist
        void inserted() {
            AFTER_INSERT.get().run();
        }
    }
}
