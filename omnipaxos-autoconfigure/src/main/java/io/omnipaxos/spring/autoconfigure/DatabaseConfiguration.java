package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.autoconfigure.validation.IgnoredProperties;
import io.omnipaxos.internal.autoconfigure.validation.ShutdownBudget;
import io.omnipaxos.internal.jdbc.fencing.TestKit;
import io.omnipaxos.internal.jdbc.log.LogDatabase;
import io.omnipaxos.internal.node.runtime.NodeEnvironment;
import io.omnipaxos.internal.node.runtime.NodeOptions;
import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.callback.LeadershipCallbacks;
import io.omnipaxos.internal.spring.node.ContextServices;
import io.omnipaxos.internal.spring.node.NodeSource;
import io.omnipaxos.node.Host;
import io.omnipaxos.node.NodeObserver;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.spring.OmniPaxosDataSource;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** The node in database mode. It takes the place of the embedded one; everything above it is the same. */
@AutoConfiguration
@Conditional({PropertyCondition.Enabled.class, PropertyCondition.DatabaseMode.class})
@ImportRuntimeHints(DatabaseConfiguration.Scripts.class)
class DatabaseConfiguration {

    private static final List<String> EMBEDDED_ONLY = List.of(
            "pid",
            "pid-from-hostname",
            "peers",
            "cluster-size",
            "peer-url-pattern",
            "join",
            "configuration-id",
            "reconfigure-from-peers",
            "election",
            "tick-interval",
            "election-tick-timeout",
            "resend-message-tick-timeout",
            "flexible-quorum",
            "session.duration",
            "storage.type",
            "storage.directory",
            "storage.redis",
            "transport.path",
            "transport.request-timeout",
            "transport.port",
            "transport.address",
            "transport.reversed-streams",
            "transport.shared-secret",
            "transport.shared-secret-previous",
            "recovery.survivor");

    @Bean
    @DependsOnDatabaseInitialization
    @ConditionalOnMissingBean
    @SuppressWarnings("ReferenceEquality")
    LogDatabase omniPaxosLogDatabase(
            NodeSettings omniPaxosNodeSettings,
            DerivedSettings omniPaxosDerivedSettings,
            ObjectProvider<DataSource> dataSources,
            @OmniPaxosDataSource ObjectProvider<DataSource> qualified,
            Deployment omniPaxosDeployment,
            ConfigurableApplicationContext context) {
        DataSource primary = dataSources.getIfUnique();
        DataSource selected = qualified.getIfAvailable();
        DataSource dataSource = selected != null ? selected : primary;
        if (dataSource == null
                || !ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", context.getClassLoader())) {
            throw new OmniPaxosStartupException(
                    List.of(
                            new StartupFault(
                                    "omnipaxos.mode=database needs Spring JDBC and one DataSource"
                                            + (context.getEnvironment().containsProperty("spring.datasource.url")
                                                    ? ", and spring.datasource.url has not selected one"
                                                    : ""),
                                    "Add spring-boot-starter-jdbc and a driver, and set spring.datasource.url. Among several data sources, mark one with @OmniPaxosDataSource."
                                            + " With R2DBC, Spring Boot creates no DataSource: declare one with @Bean(defaultCandidate = false) @OmniPaxosDataSource, which leaves your transactions unchanged.")));
        }
        // An ObjectProvider records no dependency, but the data source must outlive the node.
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String name : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (beans.containsSingleton(name) && beans.getBean(name) == dataSource) {
                beans.registerDependentBean(name, "omniPaxosLogDatabase");
            }
        }
        if (selected == null) {
            LogDatabase.checkSharedPool(dataSource);
        }
        OmniPaxosConfig.Database database =
                omniPaxosDerivedSettings.properties().database();
        LogDatabase log = new LogDatabase(
                dataSource, database.tablePrefix(), database.initializeSchema(), omniPaxosNodeSettings.clusterId());
        if (omniPaxosDeployment.detected()
                && !Boolean.TRUE.equals(omniPaxosDerivedSettings.properties().singleNode())
                && log.isLocal()) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "This process is deployed, but database mode uses a local H2 database: every replica would lead",
                    "Set spring.datasource.url to the database that all replicas share. Only if two instances never run at once,"
                            + " set omnipaxos.single-node=true.")));
        }
        return log;
    }

    /** The database, the services and the observers are looked up at the start, because they may depend on the node. */
    @Bean
    @ConditionalOnMissingBean
    NodeSource omniPaxosNodeSource(
            NodeSettings omniPaxosNodeSettings,
            DerivedSettings omniPaxosDerivedSettings,
            ObjectProvider<LogDatabase> omniPaxosLogDatabase,
            ContextServices omniPaxosServices,
            LeadershipCallbacks omniPaxosLeadershipCallbacks,
            NodeDirectory omniPaxosNodeDirectory,
            ObjectProvider<NodeObserver> observers,
            ApplicationContext context) {
        Environment environment = context.getEnvironment();
        ShutdownBudget.fault(
                        omniPaxosNodeSettings,
                        omniPaxosDerivedSettings.takeoverTime(omniPaxosNodeSettings),
                        environment)
                .ifPresent(fault -> {
                    throw new OmniPaxosStartupException(List.of(fault));
                });
        ShutdownBudget.warn(omniPaxosNodeSettings, context);
        // The test kit sets the type of the storage.
        boolean isTest = context.containsBean(TestKit.BEAN_NAME);
        IgnoredProperties.warn(
                environment,
                "database",
                EMBEDDED_ONLY.stream()
                        .filter(name -> !(isTest && name.equals("storage.type")))
                        .toList());
        DefaultCluster defaultCluster = new DefaultCluster(context);
        // The nodes of an embedded cluster could still be running, and the database would not know of their leader.
        NodeSettings settings = IgnoredProperties.withValue(environment, List.of("peers", "cluster-size", "join"))
                        .isEmpty()
                ? omniPaxosNodeSettings
                : omniPaxosNodeSettings.toBuilder()
                        .bootstrap(omniPaxosNodeSettings.bootstrap().withoutCreation())
                        .build();
        Supplier<OmniPaxosNode> nodes = () -> OmniPaxosNode.onDatabase(
                settings,
                omniPaxosLogDatabase
                        .getObject()
                        .open(
                                omniPaxosNodeSettings.clusterId(),
                                defaultCluster.applicationName(),
                                defaultCluster.isNamed(),
                                defaultCluster.isUsed(),
                                omniPaxosNodeSettings.leaseDuration()),
                omniPaxosDerivedSettings.ownAdvertisedUrl(),
                new SecureRandom(),
                omniPaxosLeadershipCallbacks,
                observers.orderedStream().toList(),
                new NodeEnvironment(Host.machine(), omniPaxosNodeDirectory, NodeOptions.NONE),
                omniPaxosServices.forStart());
        return NodeSource.of(nodes, parts(context.getClassLoader()));
    }

    /** With CRaC, Spring Boot empties the pool in a lifecycle bean, which would wait for the node's connection. */
    private static List<Class<?>> parts(@Nullable ClassLoader loader) {
        String poolLifecycle = "org.springframework.boot.jdbc.HikariCheckpointRestoreLifecycle";
        return ClassUtils.isPresent(poolLifecycle, loader)
                ? List.of(LogDatabase.class, ClassUtils.resolveClassName(poolLifecycle, loader))
                : List.of(LogDatabase.class);
    }

    static final class Scripts implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            hints.resources().registerPattern("io/omnipaxos/spring/database/*.sql");
            for (String type : List.of(
                    "PGConnection", "PGNotification", "PGStatement", "util.PSQLWarning", "util.ServerErrorMessage")) {
                hints.reflection()
                        .registerTypeIfPresent(
                                classLoader, "org.postgresql." + type, MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
    }
}
