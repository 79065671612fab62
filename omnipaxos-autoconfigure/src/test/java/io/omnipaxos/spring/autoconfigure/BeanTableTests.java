package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.autoconfigure.contributor.HealthContributorAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.web.context.reactive.AnnotationConfigReactiveWebApplicationContext;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.AnnotationConfigRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.ClassUtils;
import org.springframework.web.reactive.DispatcherHandler;
import org.springframework.web.servlet.DispatcherServlet;

/**
 * Each bean of ours, in which applications it is defined, and whether that of the application takes its place. Only
 * definitions are looked at, no bean is made.
 */
class BeanTableTests {

    private static final String PACKAGE = "io.omnipaxos.spring.autoconfigure.";

    private enum Situation {
        NO_WEB,
        SERVLET,
        REACTIVE,
        PORT_FOR_PEERS("omnipaxos.transport.port=9000"),
        SWITCHED_OFF("omnipaxos.enabled=false"),
        ENDPOINT_NOT_EXPOSED("management.endpoints.web.exposure.include=health"),
        ENDPOINT_WITHOUT_ACCESS("management.endpoint.omnipaxos.access=NONE"),
        HEALTH_SWITCHED_OFF("management.health.omnipaxos.enabled=false"),
        ALL_HEALTH_SWITCHED_OFF("management.health.defaults.enabled=false"),
        INFO_SWITCHED_OFF("management.info.omnipaxos.enabled=false"),
        WITHOUT_ACTUATOR(ConditionalOnAvailableEndpoint.class, ConditionalOnEnabledInfoContributor.class),
        WITHOUT_HEALTH(ConditionalOnEnabledHealthIndicator.class),
        WITHOUT_METERS(MeterRegistry.class),
        WITHOUT_OBSERVATIONS(ObservationRegistry.class),
        WITHOUT_MVC(DispatcherServlet.class),
        WITHOUT_SERVLETS(FilterRegistrationBean.class),
        IN_A_SERVLET_CONTAINER(WebServerFactoryCustomizer.class),
        WITHOUT_WEBFLUX(DispatcherHandler.class),
        WITHOUT_JDBC(JdbcClient.class),
        WITHOUT_REDIS(RedisConnectionFactory.class),
        WITHOUT_CONNECTIONS,
        STORAGE_IN_REDIS("omnipaxos.storage.type=redis"),
        DATABASE_MODE("omnipaxos.mode=database"),
        WITH_SYNC_HEALTH("management.health.omnipaxos-sync.enabled=true"),
        WITH_FAILBACK("omnipaxos.handover.failback-delay=1m"),
        WITH_DASHBOARD("omnipaxos.dashboard.enabled=true"),
        WITHOUT_CLIENTS_OF_SPRING(ClientHttpRequestInterceptor.class);

        private final String[] properties;
        private final Class<?>[] missing;

        Situation(String property) {
            this.properties = new String[] {property};
            this.missing = new Class<?>[0];
        }

        Situation(Class<?>... missing) {
            this.properties = new String[0];
            this.missing = missing;
        }

        Supplier<? extends GenericApplicationContext> context() {
            return switch (this) {
                case NO_WEB -> AnnotationConfigApplicationContext::new;
                case REACTIVE, WITHOUT_WEBFLUX -> AnnotationConfigReactiveWebApplicationContext::new;
                default -> AnnotationConfigServletWebApplicationContext::new;
            };
        }
    }

    private static final Set<Situation> ALWAYS = EnumSet.allOf(Situation.class);
    private static final Set<Situation> ENABLED = allBut(Situation.SWITCHED_OFF);
    private static final Set<Situation> SHARED_PORT = allBut(
            Situation.SWITCHED_OFF,
            Situation.NO_WEB,
            Situation.REACTIVE,
            Situation.WITHOUT_WEBFLUX,
            Situation.WITHOUT_SERVLETS,
            Situation.PORT_FOR_PEERS);

    private static final Set<Situation> MVC =
            allBut(Situation.NO_WEB, Situation.REACTIVE, Situation.WITHOUT_WEBFLUX, Situation.WITHOUT_MVC);

    /** By the class and the method that define it. */
    private static final Map<String, Set<Situation>> TABLE = new TreeMap<>();

    static {
        always(
                "LeaderClientConfiguration.omniPaxosLeaderAddress",
                "OmniPaxosAutoConfiguration.omniPaxosForeignPeerVariables",
                "OmniPaxosAutoConfiguration.omniPaxosOwnBeanDefinitions",
                "OmniPaxosAutoConfiguration.omniPaxosBoundValues",
                "OmniPaxosAutoConfiguration.omniPaxosPatternNames",
                "OmniPaxosAutoConfiguration.omniPaxosDerivedSettings",
                "OmniPaxosAutoConfiguration.omniPaxosNodeDirectory",
                "OmniPaxosAutoConfiguration.omniPaxosServices",
                "OmniPaxosAutoConfiguration.omniPaxosStandbyRecords",
                "OmniPaxosAutoConfiguration.omniPaxosStandby",
                "OmniPaxosAutoConfiguration.omniPaxosConnectionDetails",
                "OmniPaxosAutoConfiguration.omniPaxosPeerUrls",
                "OmniPaxosAutoConfiguration.omniPaxosAdvertisedUrls",
                "LeaderOnlyConfiguration.omniPaxosLeaderOnlyRules",
                "LeaderOnlyConfiguration.omniPaxosLeaderOnlyCalls",
                "LeaderOnlyConfiguration.omniPaxosLeaderOnlyPostProcessor",
                "LeaderOnlyConfiguration.omniPaxosLeaderOnlyVerifier",
                "LeaderOnlyConfiguration.omniPaxosChildContexts",
                "LeaderOnlyConfiguration.omniPaxosPropagationPostProcessor",
                "JobConfiguration.omniPaxosJobService",
                "JobConfiguration.omniPaxosJobSchedulingInstaller",
                "JobConfiguration.omniPaxosTimers",
                "JobConfiguration.omniPaxosEagerKeyedJobBeans",
                "JobConfiguration.omniPaxosUnscheduledJobsCheck",
                "FencingConfiguration.omniPaxosFencing",
                "FencingConfiguration.omniPaxosExecutorCheck",
                "FencingConfiguration.omniPaxosTransactionListenerInstaller",
                "FencingConfiguration.omniPaxosDataSourcePostProcessor",
                "FencingConfiguration.omniPaxosFencingMigrations",
                "JobConfiguration.omniPaxosScheduledJobs",
                "RunOnceConfiguration.omniPaxosRunOnceRecords",
                "RunOnceConfiguration.omniPaxosRunOnceTasks",
                "JobConfiguration.omniPaxosKeyedJobs",
                "NamesConfiguration.omniPaxosLeaderships",
                "NamesConfiguration.omniPaxosFencedLocks",
                "NamesConfiguration.omniPaxosPausedPollers",
                "NamesConfiguration.omniPaxosPollerDrain",
                "CallbackConfiguration.omniPaxosLeadershipCallbacks",
                "CallbackConfiguration.omniPaxosLeaderTasks",
                "CallbackConfiguration.omniPaxosTaskKeepAlive",
                "CallbackConfiguration.omniPaxosOverdueCallbacks",
                "CallbackConfiguration.omniPaxosPreparations",
                "CallbackConfiguration.omniPaxosListenerCollector",
                "CallbackConfiguration.omniPaxosLeadershipScope",
                "CallbackConfiguration.omniPaxosLeadershipScopeConfigurer",
                "CallbackConfiguration.omniPaxosCallbackPostProcessor",
                "LeaderLifecycleConfiguration.omniPaxosLeaderLifecycles",
                "LeaderLifecycleConfiguration.omniPaxosLeaderLifecyclePostProcessor",
                "Kafka.omniPaxosKafkaContainers",
                "Rabbit.omniPaxosRabbitContainers",
                "Jms.omniPaxosJmsContainers",
                "CallbackConfiguration.omniPaxosEagerCallbackBeans",
                "CallbackConfiguration.omniPaxosCallbackVerifier");
        unlessSwitchedOff(
                "NamesConfiguration.omniPaxosCoordinator",
                "NamesConfiguration.omniPaxosIdleNames",
                "NamesConfiguration.omniPaxosHeapBudget",
                "NodeConfiguration.omniPaxosDeployment",
                "NodeLifecycleConfiguration.omniPaxosNameChecks",
                "NodeLifecycleConfiguration.omniPaxosApplicationCondition",
                "NodeConfiguration.omniPaxosNodeSettings",
                "NodeConfiguration.omniPaxosMapStateMachine",
                "NodeConfiguration.omniPaxosNode",
                "NodeConfiguration.omniPaxosNodeLifeCycle",
                "NodeConfiguration.omniPaxosNodeSource",
                "NodeLifecycleConfiguration.omniPaxosNodeEnd",
                "NodeConfiguration.omniPaxosClusterReconfiguration",
                "NodeConfiguration.omniPaxosLeadership",
                "NodeConfiguration.omniPaxosReplicatedMaps",
                "NodeLifecycleConfiguration.omniPaxosDeploymentChecks",
                "NodeLifecycleConfiguration.omniPaxosReadmissionWait",
                "NodeLifecycleConfiguration.omniPaxosNodeStart",
                "NodeLifecycleConfiguration.omniPaxosNodeLiveness",
                "NodeLifecycleConfiguration.omniPaxosStepAside",
                "NodeLifecycleConfiguration.omniPaxosNodeCandidacy",
                "NodeLifecycleConfiguration.omniPaxosRefreshGate",
                "NodeLifecycleConfiguration.omniPaxosAdmissionEnd",
                "TransportConfiguration.omniPaxosPeerSecurity",
                "TransportConfiguration.omniPaxosHttpTransportSettings",
                "TransportConfiguration.omniPaxosTransportFactory");
        TABLE.put("NodeLifecycleConfiguration.omniPaxosFailback", EnumSet.of(Situation.WITH_FAILBACK));
        TABLE.put("DisabledConfiguration.omniPaxosLeadership", EnumSet.of(Situation.SWITCHED_OFF));
        TABLE.put("DisabledConfiguration.omniPaxosReplicatedMaps", EnumSet.of(Situation.SWITCHED_OFF));
        TABLE.put("LeaderOnlyConfiguration.omniPaxosNothingToRoute", EnumSet.of(Situation.NO_WEB));
        TABLE.put("SharedPortConfiguration.omniPaxosPeerFilter", SHARED_PORT);
        TABLE.put("SharedPortConfiguration.omniPaxosPeerServlet", SHARED_PORT);
        TABLE.put("SharedPortConfiguration.omniPaxosRequestThreadsFilter", SHARED_PORT);
        TABLE.put(
                "EmbeddedServerConfiguration.omniPaxosSharedPortCertificates",
                without(SHARED_PORT, Situation.IN_A_SERVLET_CONTAINER));
        TABLE.put(
                "OmniPaxosEndpointAutoConfiguration.omniPaxosEndpoint",
                without(
                        ENABLED,
                        Situation.WITHOUT_ACTUATOR,
                        Situation.ENDPOINT_NOT_EXPOSED,
                        Situation.ENDPOINT_WITHOUT_ACCESS));
        TABLE.put(
                "OmniPaxosEndpointAutoConfiguration.omniPaxosBackupEndpointExtension",
                TABLE.get("OmniPaxosEndpointAutoConfiguration.omniPaxosEndpoint"));
        TABLE.put("OverviewConfiguration.omniPaxosOverview", ENABLED);
        TABLE.put("OverviewConfiguration.omniPaxosStuckLocks", ENABLED);
        TABLE.put(
                "OmniPaxosEndpointAutoConfiguration.omniPaxosWriteAccess",
                TABLE.get("OmniPaxosEndpointAutoConfiguration.omniPaxosEndpoint"));
        TABLE.put(
                "OmniPaxosEndpointAutoConfiguration.omniPaxosEndpointActionLog",
                TABLE.get("OmniPaxosEndpointAutoConfiguration.omniPaxosEndpoint"));
        TABLE.put(
                "OmniPaxosEndpointAutoConfiguration.omniPaxosActionFields",
                TABLE.get("OmniPaxosEndpointAutoConfiguration.omniPaxosEndpoint"));
        TABLE.put(
                "ActionBodyConfiguration.omniPaxosActionBodyAdvice",
                without(
                        MVC,
                        Situation.SWITCHED_OFF,
                        Situation.WITHOUT_ACTUATOR,
                        Situation.ENDPOINT_NOT_EXPOSED,
                        Situation.ENDPOINT_WITHOUT_ACCESS));
        TABLE.put(
                "OmniPaxosDashboardAutoConfiguration.omniPaxosDashboardController",
                EnumSet.of(Situation.WITH_DASHBOARD));
        TABLE.put(
                "OmniPaxosHealthAutoConfiguration.omnipaxosSyncHealthIndicator",
                EnumSet.of(Situation.WITH_SYNC_HEALTH));
        TABLE.put(
                "OmniPaxosDashboardAutoConfiguration.omniPaxosDashboardDataController",
                EnumSet.of(Situation.WITH_DASHBOARD));
        // DashboardTests covers this one.
        TABLE.put("OmniPaxosDashboardAutoConfiguration.omniPaxosReactiveDashboardDataController", Set.of());
        TABLE.put("DashboardActionsConfiguration.omniPaxosDashboardActions", EnumSet.of(Situation.WITH_DASHBOARD));
        TABLE.put(
                "OmniPaxosHealthAutoConfiguration.omnipaxosHealthIndicator",
                without(
                        ENABLED,
                        Situation.WITHOUT_HEALTH,
                        Situation.HEALTH_SWITCHED_OFF,
                        Situation.ALL_HEALTH_SWITCHED_OFF));
        TABLE.put(
                "OmniPaxosInfoAutoConfiguration.omniPaxosInfoContributor",
                without(ENABLED, Situation.WITHOUT_ACTUATOR, Situation.INFO_SWITCHED_OFF));
        TABLE.put(
                "OmniPaxosMetricsAutoConfiguration.omniPaxosCoordinationMeters",
                without(ENABLED, Situation.WITHOUT_METERS));
        TABLE.put("OmniPaxosMetricsAutoConfiguration.omniPaxosTaskMeters", without(ENABLED, Situation.WITHOUT_METERS));
        TABLE.put("OmniPaxosMetricsAutoConfiguration.omniPaxosJobMeters", without(ENABLED, Situation.WITHOUT_METERS));
        TABLE.put("OmniPaxosMetricsAutoConfiguration.omniPaxosNodeMeters", without(ENABLED, Situation.WITHOUT_METERS));
        TABLE.put(
                "OmniPaxosObservationAutoConfiguration.omniPaxosObservedActivities",
                allBut(Situation.WITHOUT_OBSERVATIONS));
        TABLE.put(
                "OmniPaxosObservationAutoConfiguration.omniPaxosExclusiveObservations",
                allBut(Situation.WITHOUT_OBSERVATIONS));
        TABLE.put("Tracing.omniPaxosUntracedAppends", allBut(Situation.WITHOUT_OBSERVATIONS));
        TABLE.put(
                "OmniPaxosJdbcAutoConfiguration.omniPaxosFencingToken",
                allBut(Situation.WITHOUT_JDBC, Situation.WITHOUT_CONNECTIONS));
        for (String bean : List.of(
                "omniPaxosNotLeaderExceptionResolver",
                "omniPaxosLeaderRouting",
                "omniPaxosRequestForwarder",
                "omniPaxosRoutingCheck",
                "omniPaxosTruncatedAnswerResolver",
                "omniPaxosWebMvcConfigurer")) {
            TABLE.put("OmniPaxosMvcAutoConfiguration." + bean, MVC);
        }
        TABLE.put(
                "InterceptorConfiguration.omniPaxosLeaderHttpRequestInterceptor",
                allBut(Situation.WITHOUT_CLIENTS_OF_SPRING));
        TABLE.put("NodeConfiguration.omniPaxosStorageFactory", without(ENABLED, Situation.STORAGE_IN_REDIS));
        TABLE.put(
                "OmniPaxosRedisStorageAutoConfiguration.omniPaxosStorageFactory",
                EnumSet.of(Situation.STORAGE_IN_REDIS));
        TABLE.put(
                "OmniPaxosRedisAutoConfiguration.omniPaxosFencedRedisOperations",
                allBut(Situation.WITHOUT_REDIS, Situation.WITHOUT_CONNECTIONS));
        TABLE.put(
                "OmniPaxosRedisAutoConfiguration.omniPaxosLeaderPublication",
                without(ENABLED, Situation.WITHOUT_REDIS, Situation.WITHOUT_CONNECTIONS));
        TABLE.put(
                "OmniPaxosWebFluxAutoConfiguration.omniPaxosNotLeaderWebExceptionHandler",
                EnumSet.of(Situation.REACTIVE));
        // Needs @EnableSchedulerLock, so integration-tests/adapters checks when it is defined and replaced.
        TABLE.put("OmniPaxosShedLockAutoConfiguration.omniPaxosLockProvider", Set.of());
        TABLE.put("DatabaseConfiguration.omniPaxosLogDatabase", EnumSet.of(Situation.DATABASE_MODE));
        TABLE.put("DatabaseConfiguration.omniPaxosNodeSource", EnumSet.of(Situation.DATABASE_MODE));
        String embeddedOnly =
                "(Transport|SharedPort|EmbeddedServer).*|Node.*[.]omniPaxos(NodeSource|StorageFactory|DeploymentChecks|ReadmissionWait)";
        TABLE.replaceAll((bean, situations) ->
                bean.matches(embeddedOnly) ? without(situations, Situation.DATABASE_MODE) : situations);
    }

    @Test
    void everyBeanIsInTheTable() throws IOException {
        assertThat(allBeans().keySet()).containsExactlyElementsOf(TABLE.keySet());
    }

    @ParameterizedTest
    @EnumSource(Situation.class)
    void whatIsDefined(Situation situation) {
        Set<String> expected = new TreeSet<>();
        TABLE.forEach((bean, situations) -> {
            if (situations.contains(situation)) {
                expected.add(bean);
            }
        });

        assertThat(defined(situation, null)).containsExactlyElementsOf(expected);
    }

    static Stream<String> replaceable() throws IOException {
        return allBeans().entrySet().stream()
                .filter(bean -> AnnotatedElementUtils.hasAnnotation(bean.getValue(), ConditionalOnMissingBean.class))
                .map(Map.Entry::getKey);
    }

    static Stream<String> definedAndReplaceable() throws IOException {
        return replaceable().filter(bean -> !TABLE.get(bean).isEmpty());
    }

    @ParameterizedTest
    @MethodSource("definedAndReplaceable")
    void oneOfTheApplicationTakesItsPlace(String bean) throws IOException {
        Situation situation = TABLE.get(bean).iterator().next();

        assertThat(defined(situation, allBeans().get(bean))).doesNotContain(bean);
    }

    /** What nobody may replace, as the rest relies on just this; it has to be named here on purpose. */
    @Test
    void theRestIsNotForApplications() throws IOException {
        Set<String> rest = new TreeSet<>(allBeans().keySet());
        replaceable().forEach(rest::remove);

        assertThat(rest)
                .containsExactlyInAnyOrder(
                        "OmniPaxosAutoConfiguration.omniPaxosServices",
                        "OmniPaxosAutoConfiguration.omniPaxosStandbyRecords",
                        "CallbackConfiguration.omniPaxosCallbackPostProcessor",
                        "LeaderLifecycleConfiguration.omniPaxosLeaderLifecycles",
                        "LeaderLifecycleConfiguration.omniPaxosLeaderLifecyclePostProcessor",
                        "Kafka.omniPaxosKafkaContainers",
                        "Rabbit.omniPaxosRabbitContainers",
                        "Jms.omniPaxosJmsContainers",
                        "Tracing.omniPaxosUntracedAppends",
                        "CallbackConfiguration.omniPaxosCallbackVerifier",
                        "CallbackConfiguration.omniPaxosLeadershipScopeConfigurer",
                        "CallbackConfiguration.omniPaxosListenerCollector",
                        "CallbackConfiguration.omniPaxosEagerCallbackBeans",
                        "DashboardActionsConfiguration.omniPaxosDashboardActions",
                        "EmbeddedServerConfiguration.omniPaxosSharedPortCertificates",
                        "LeaderOnlyConfiguration.omniPaxosLeaderOnlyRules",
                        "LeaderOnlyConfiguration.omniPaxosLeaderOnlyVerifier",
                        "LeaderOnlyConfiguration.omniPaxosChildContexts",
                        "OmniPaxosObservationAutoConfiguration.omniPaxosExclusiveObservations",
                        "LeaderOnlyConfiguration.omniPaxosPropagationPostProcessor",
                        "JobConfiguration.omniPaxosJobSchedulingInstaller",
                        "JobConfiguration.omniPaxosTimers",
                        "JobConfiguration.omniPaxosEagerKeyedJobBeans",
                        "JobConfiguration.omniPaxosUnscheduledJobsCheck",
                        "FencingConfiguration.omniPaxosFencing",
                        "FencingConfiguration.omniPaxosExecutorCheck",
                        "FencingConfiguration.omniPaxosTransactionListenerInstaller",
                        "FencingConfiguration.omniPaxosDataSourcePostProcessor",
                        "FencingConfiguration.omniPaxosFencingMigrations",
                        "RunOnceConfiguration.omniPaxosRunOnceRecords",
                        "RunOnceConfiguration.omniPaxosRunOnceTasks",
                        "NodeLifecycleConfiguration.omniPaxosAdmissionEnd",
                        "NodeLifecycleConfiguration.omniPaxosDeploymentChecks",
                        "NodeLifecycleConfiguration.omniPaxosReadmissionWait",
                        "NamesConfiguration.omniPaxosIdleNames",
                        "NamesConfiguration.omniPaxosHeapBudget",
                        "NamesConfiguration.omniPaxosPausedPollers",
                        "NamesConfiguration.omniPaxosPollerDrain",
                        "NodeLifecycleConfiguration.omniPaxosNameChecks",
                        "NodeLifecycleConfiguration.omniPaxosApplicationCondition",
                        "NodeLifecycleConfiguration.omniPaxosNodeCandidacy",
                        "NodeLifecycleConfiguration.omniPaxosRefreshGate",
                        "NodeLifecycleConfiguration.omniPaxosNodeLiveness",
                        "NodeLifecycleConfiguration.omniPaxosNodeStart",
                        "NodeLifecycleConfiguration.omniPaxosNodeEnd",
                        "NodeLifecycleConfiguration.omniPaxosStepAside",
                        "NodeLifecycleConfiguration.omniPaxosFailback",
                        "OmniPaxosDashboardAutoConfiguration.omniPaxosDashboardController",
                        "OmniPaxosDashboardAutoConfiguration.omniPaxosDashboardDataController",
                        "OmniPaxosDashboardAutoConfiguration.omniPaxosReactiveDashboardDataController",
                        "OmniPaxosAutoConfiguration.omniPaxosDerivedSettings",
                        "OmniPaxosAutoConfiguration.omniPaxosForeignPeerVariables",
                        "OmniPaxosAutoConfiguration.omniPaxosNodeDirectory",
                        "OmniPaxosAutoConfiguration.omniPaxosOwnBeanDefinitions",
                        "OmniPaxosAutoConfiguration.omniPaxosBoundValues",
                        "OmniPaxosAutoConfiguration.omniPaxosPatternNames",
                        "LeaderClientConfiguration.omniPaxosLeaderAddress",
                        "OmniPaxosEndpointAutoConfiguration.omniPaxosActionFields",
                        "OmniPaxosEndpointAutoConfiguration.omniPaxosEndpointActionLog",
                        "OmniPaxosEndpointAutoConfiguration.omniPaxosWriteAccess",
                        "OverviewConfiguration.omniPaxosOverview",
                        "OverviewConfiguration.omniPaxosStuckLocks",
                        "ActionBodyConfiguration.omniPaxosActionBodyAdvice",
                        "OmniPaxosMvcAutoConfiguration.omniPaxosLeaderRouting",
                        "OmniPaxosMvcAutoConfiguration.omniPaxosRequestForwarder",
                        "OmniPaxosMvcAutoConfiguration.omniPaxosRoutingCheck",
                        "OmniPaxosMvcAutoConfiguration.omniPaxosTruncatedAnswerResolver",
                        "OmniPaxosMvcAutoConfiguration.omniPaxosWebMvcConfigurer",
                        "SharedPortConfiguration.omniPaxosPeerFilter",
                        "SharedPortConfiguration.omniPaxosPeerServlet",
                        "SharedPortConfiguration.omniPaxosRequestThreadsFilter",
                        "TransportConfiguration.omniPaxosHttpTransportSettings",
                        "TransportConfiguration.omniPaxosPeerSecurity");
    }

    /** Spring finds what a parameter is named after; otherwise it looks at the types of all beans of the application. */
    @Test
    void parametersHaveTheNamesOfBeans() throws IOException {
        List<Method> beans = List.copyOf(allBeans().values());
        List<String> misnamed = new ArrayList<>();
        for (Method bean : beans) {
            for (Parameter parameter : bean.getParameters()) {
                Class<?> type = ResolvableType.forType(parameter.getParameterizedType())
                        .as(ObjectProvider.class)
                        .getGeneric()
                        .resolve(parameter.getType());
                Set<String> names = beans.stream()
                        .filter(candidate -> candidate.getReturnType() == type)
                        .map(Method::getName)
                        .collect(Collectors.toSet());
                if (!names.isEmpty() && !names.contains(parameter.getName())) {
                    misnamed.add(bean.getName() + "(" + parameter + "), as none of " + names);
                }
            }
        }

        assertThat(misnamed).isEmpty();
    }

    /** Our beans in an application, of which one may be the application's own. */
    private static Set<String> defined(Situation situation, @Nullable Method replaced) {
        try (GenericApplicationContext context = situation.context().get()) {
            context.setClassLoader(new FilteredClassLoader(situation.missing));
            TestPropertyValues.of(
                            "management.endpoints.web.exposure.include=*",
                            "omnipaxos.redis.publish-leader=true",
                            "management.info.omnipaxos.enabled=true")
                    .and(situation.properties)
                    .applyTo(context);
            if (situation != Situation.WITHOUT_CONNECTIONS) {
                context.registerBeanDefinition("dataSource", definition(DataSource.class));
                context.registerBeanDefinition("redis", definition(RedisConnectionFactory.class));
            }
            if (replaced != null) {
                context.registerBeanDefinition(nameOf(replaced), definition(replaced.getReturnType()));
            }
            ((AnnotationConfigRegistry) context).register(Configurations.getClasses(AutoConfigurations.of(all())));
            context.refreshForAotProcessing(new RuntimeHints());
            Set<String> beans = new TreeSet<>();
            for (String name : context.getBeanDefinitionNames()) {
                if (context.getBeanDefinition(name) instanceof AnnotatedBeanDefinition bean) {
                    MethodMetadata method = bean.getFactoryMethodMetadata();
                    if (method != null && method.getDeclaringClassName().startsWith(PACKAGE)) {
                        beans.add(key(method));
                    }
                }
            }
            return beans;
        }
    }

    /** A processor or a scope is made even here. */
    private static <T> RootBeanDefinition definition(Class<T> type) {
        return new RootBeanDefinition(type, () -> mock(type, CALLS_REAL_METHODS));
    }

    private static String nameOf(Method method) {
        String[] names = AnnotatedElementUtils.findMergedAnnotation(method, ConditionalOnMissingBean.class)
                .name();
        return names.length == 0 ? "one" : names[0];
    }

    private static Class<?>[] all() {
        List<Class<?>> all = new ArrayList<>(List.of(
                EndpointAutoConfiguration.class,
                HealthContributorAutoConfiguration.class,
                MetricsAutoConfiguration.class,
                CompositeMeterRegistryAutoConfiguration.class,
                SimpleMetricsExportAutoConfiguration.class,
                ObservationAutoConfiguration.class));
        ImportCandidates.load(AutoConfiguration.class, BeanTableTests.class.getClassLoader()).getCandidates().stream()
                .filter(name -> name.startsWith(PACKAGE))
                .map(name -> ClassUtils.resolveClassName(name, BeanTableTests.class.getClassLoader()))
                .forEach(all::add);
        return all.toArray(Class<?>[]::new);
    }

    /** All methods that define beans, found by looking at the compiled classes. */
    private static Map<String, Method> allBeans() throws IOException {
        Map<String, Method> beans = new TreeMap<>();
        SimpleMetadataReaderFactory readers = new SimpleMetadataReaderFactory();
        String pattern = "classpath*:" + PACKAGE.replace('.', '/') + "*.class";
        for (Resource resource : new PathMatchingResourcePatternResolver().getResources(pattern)) {
            if (resource.getURL().getPath().contains("/test-classes/")) {
                continue;
            }
            for (MethodMetadata method : readers.getMetadataReader(resource)
                    .getAnnotationMetadata()
                    .getAnnotatedMethods(Bean.class.getName())) {
                Class<?> type = ClassUtils.resolveClassName(method.getDeclaringClassName(), null);
                beans.put(
                        key(method),
                        Arrays.stream(type.getDeclaredMethods())
                                .filter(candidate -> candidate.getName().equals(method.getMethodName()))
                                .findFirst()
                                .orElseThrow());
            }
        }
        return beans;
    }

    private static String key(MethodMetadata method) {
        return ClassUtils.getShortName(method.getDeclaringClassName()).replaceFirst(".*\\.", "") + "."
                + method.getMethodName();
    }

    private static void always(String... beans) {
        Arrays.stream(beans).forEach(bean -> TABLE.put(bean, ALWAYS));
    }

    private static void unlessSwitchedOff(String... beans) {
        Arrays.stream(beans).forEach(bean -> TABLE.put(bean, ENABLED));
    }

    private static Set<Situation> allBut(Situation... situations) {
        return without(EnumSet.allOf(Situation.class), situations);
    }

    private static Set<Situation> without(Set<Situation> all, Situation... situations) {
        Set<Situation> rest = EnumSet.copyOf(all);
        Arrays.asList(situations).forEach(rest::remove);
        return rest;
    }
}
