package io.omnipaxos.spring;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethodWhere;
import static com.tngtech.archunit.lang.conditions.ArchConditions.never;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import io.omnipaxos.cluster.Ballot;
import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.service.job.JobService;
import io.omnipaxos.internal.spring.node.NodeFactory;
import io.omnipaxos.internal.spring.node.RestartableNode;
import io.omnipaxos.internal.spring.outcome.RunFacts;
import io.omnipaxos.internal.spring.reflection.NonPublicMember;
import io.omnipaxos.internal.spring.timers.DaylightSaving;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.node.NodeStatus;
import io.omnipaxos.node.OmniPaxosNode;
import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.node.ClusterReconfiguration;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import java.util.Timer;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;

@AnalyzeClasses(
        packages = {"io.omnipaxos.spring", "io.omnipaxos.internal"},
        importOptions = ArchitectureTests.OnlyTheLibrary.class)
class ArchitectureTests {

    private static final String INTERNAL = "io.omnipaxos.internal.";
    private static final String JOBS = INTERNAL + "jobs";

    /** The packages directly below {@code internal}. Each may use only those before it. */
    private static final List<String> LAYERS = List.of(
            "support",
            "protocol",
            "leadership",
            "node",
            "log",
            "service",
            "coordination",
            "http",
            "spring",
            "jdbc",
            "jobs",
            "integration",
            "operations",
            "autoconfigure");

    @ArchTest
    static void layersDependDownward(JavaClasses library) {
        for (int index = 0; index < LAYERS.size(); index++) {
            noClasses()
                    .that()
                    .resideInAPackage(INTERNAL + LAYERS.get(index) + "..")
                    .should()
                    .dependOnClassesThat(resideInAPackage(INTERNAL + ".").and(not(areInLayers(index + 1))))
                    .check(library);
        }
    }

    @ArchTest
    static final ArchRule internalClassesBelongToALayer =
            classes().that().resideInAPackage(INTERNAL + ".").should(be(areInLayers(LAYERS.size())));

    /** A feature uses the public values of the facade that it implements. */
    @ArchTest
    static final ArchRule packagesHaveNoCycles = slices().matching("io.omnipaxos.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(resideInAPackage(JOBS + ".."), resideInAPackage("io.omnipaxos.spring.scheduling"))
            .ignoreDependency(
                    belongToAnyOf(ActionDescription.class, ClusterReconfiguration.class),
                    resideInAPackage("io.omnipaxos.internal.."));

    @ArchTest
    static final ArchRule jobPackagesDependDownward = CompositeArchRule.of(List.of(
            usesOnly(".engine"),
            usesOnly(".runtime", ".engine"),
            usesOnly(".keys", ".runtime", ".engine"),
            usesOnly(".report", ".keys", ".runtime", ".engine"),
            usesOnly("", ".report", ".keys", ".runtime", ".engine"),
            usesOnly(".launch", "", ".report", ".keys", ".runtime", ".engine")));

    @ArchTest
    static final ArchRule theJobsDoNotKnowTheirFacade = noClasses()
            .that()
            .resideInAnyPackage(JOBS, JOBS + ".report", JOBS + ".keys", JOBS + ".runtime")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(".*\\.ScheduledJobs(\\$.*)?");

    @ArchTest
    static final ArchRule theJobEngineKnowsNoFrameworkClockOrThread = classes()
            .that()
            .resideInAPackage(JOBS + ".engine")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            JOBS + ".engine",
                            "io.omnipaxos.service.job",
                            "io.omnipaxos.internal.service.job",
                            "java.lang",
                            "java.time",
                            "java.time.zone",
                            "java.util",
                            "java.util.function",
                            "java.util.regex",
                            "java.util.stream",
                            "org.jspecify.annotations")
                    .or(belongToAnyOf(
                            Ballot.class, DaylightSaving.class, Leader.class, LeaseState.class, RunFacts.class))
                    .and(not(belongToAnyOf(
                            Clock.class,
                            JobService.class,
                            Random.class,
                            Runtime.class,
                            System.class,
                            Thread.class,
                            ThreadLocal.class,
                            Timer.class))))
            .andShould(never(callMethodWhere(target(nameMatching("now|systemDefault|wait|notify(All)?"))
                    .and(target(owner(resideInAPackage("java..")))))));

    @ArchTest
    static final ArchRule theJobEngineHasNoLocks = noMembers()
            .that()
            .areDeclaredInClassesThat()
            .resideInAPackage(JOBS + ".engine")
            .should()
            .haveModifier(JavaModifier.SYNCHRONIZED)
            .orShould()
            .haveModifier(JavaModifier.VOLATILE);

    @ArchTest
    static final ArchRule schedulingHasOnlyPublishedTypes = classes()
            .that()
            .resideInAPackage("io.omnipaxos.spring.scheduling")
            .and()
            .areTopLevelClasses()
            .and()
            .doNotHaveSimpleName("package-info")
            .should()
            .bePublic();

    /** Maven keeps jobs and fences out of these modules, because a dependency on them would be a cycle. The JDK has SQL, though. */
    @ArchTest
    static final ArchRule electionCodeKnowsNoSql = noClasses()
            .that(areIn("protocol|core|transport-http|spring"))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.sql", "javax.sql", "net.javacrumbs..", "org.springframework.jdbc..");

    /** The failure analyzers describe the properties, and no class depends on them. */
    @ArchTest
    static final ArchRule onlyConfigurationKnowsEverything = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.omnipaxos.spring.autoconfigure", "io.omnipaxos.internal.autoconfigure.diagnostics")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.omnipaxos.spring.autoconfigure");

    /** The path from an annotation or a map to the log uses only {@code Leadership}, {@code Leaderships} and the log interfaces. */
    @ArchTest
    static final ArchRule featuresDoNotDependOnTheMode = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.omnipaxos.spring",
                    "io.omnipaxos.internal.spring.callback..",
                    "io.omnipaxos.internal.spring.guard..",
                    "io.omnipaxos.spring.integration..",
                    "io.omnipaxos.spring.jdbc..",
                    "io.omnipaxos.internal.integration.adapters..",
                    "io.omnipaxos..propagation..",
                    "io.omnipaxos.spring.scheduling..",
                    "io.omnipaxos.internal.spring.scope..",
                    "io.omnipaxos.spring.shedlock..",
                    "io.omnipaxos.spring.state..",
                    "io.omnipaxos.internal.spring.checks..",
                    "io.omnipaxos.internal.jobs..",
                    "io.omnipaxos.internal.spring.work..",
                    "io.omnipaxos.internal.jdbc.locks..",
                    "io.omnipaxos.internal.jdbc.fencing..",
                    "io.omnipaxos.internal.spring.call..",
                    "io.omnipaxos.internal.jdbc",
                    "io.omnipaxos.internal.spring.once..",
                    "io.omnipaxos.internal.spring.timers..",
                    "io.omnipaxos.internal.spring.transaction..",
                    "io.omnipaxos.internal.spring.names..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "io.omnipaxos.spring.autoconfigure..",
                            "io.omnipaxos..database..",
                            "io.omnipaxos.internal.jdbc.log..",
                            "io.omnipaxos..embedded..",
                            "io.omnipaxos..http..",
                            "io.omnipaxos.internal.log..",
                            "io.omnipaxos..redis..",
                            "io.omnipaxos..replica..",
                            "io.omnipaxos..storage..",
                            "io.omnipaxos..transport..")
                    .or(belongToAnyOf(
                            OmniPaxosNode.class,
                            NodeSettings.class,
                            NodeStatus.class,
                            RestartableNode.class,
                            NodeFactory.class)));

    /** HttpCore is relocated in the transport's jar, so a reference from this module would not link in an application. */
    @ArchTest
    static final ArchRule onlyTheTransportUsesHttpCore = noClasses()
            .that()
            .resideOutsideOfPackages("io.omnipaxos.internal.http..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.hc..", "io.omnipaxos.internal.http.core5..");

    /** The public checks have side effects. The test kit and Spring Integration's context make them on the application's behalf. */
    @ArchTest
    static final ArchRule theLibraryChecksALeadershipThroughItsView = noClasses()
            .that()
            .areNotAssignableTo(Leadership.class)
            .and()
            .areNotAssignableTo(LeadershipView.class)
            .and()
            .resideOutsideOfPackages("io.omnipaxos.spring.integration", "io.omnipaxos.spring.test..")
            .should()
            .accessTargetWhere(describe(
                    "is a check with side effects; use LeadershipView",
                    access -> access.getTargetOwner().isAssignableTo(Leadership.class)
                            && access.getName().matches("isLeader|holdsLease")));

    /** A callback is a method of the application. */
    @ArchTest
    static final ArchRule oneClassAccessesNonPublicMembers = noClasses()
            .that(not(belongToAnyOf(NonPublicMember.class)))
            .and()
            .doNotHaveFullyQualifiedName("io.omnipaxos.internal.spring.callback.Callback")
            .should()
            .accessTargetWhere(JavaAccess.Predicates.target(nameMatching(
                    "(make|set|trySet)Accessible|privateLookupIn|forDirectFieldAccess|initDirectFieldAccess")))
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(DirectFieldAccessor.class);

    private static DescribedPredicate<JavaClass> areInLayers(int count) {
        return resideInAnyPackage(LAYERS.stream()
                .limit(count)
                .map(layer -> INTERNAL + layer + "..")
                .toArray(String[]::new));
    }

    private static DescribedPredicate<JavaClass> areIn(String modules) {
        String location = ".*/omnipaxos-(" + modules + ")(/target/|-\\d).*";
        return describe(
                "are in " + modules,
                type -> type.getSource().orElseThrow().getUri().toString().matches(location));
    }

    private static ArchRule usesOnly(String layer, String... lower) {
        String[] allowed = Stream.concat(Stream.of(layer), Stream.of(lower))
                .map(JOBS::concat)
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(JOBS + layer)
                .should()
                .dependOnClassesThat(resideInAPackage(JOBS + "..").and(not(resideInAnyPackage(allowed))));
    }

    /** Leaves out the relocated HttpCore and the tests, also those in the test jars of other modules. */
    static final class OnlyTheLibrary implements ImportOption {

        @Override
        public boolean includes(Location location) {
            return location.matches(Repository.LIBRARY) && !location.contains("/core5/");
        }
    }
}
