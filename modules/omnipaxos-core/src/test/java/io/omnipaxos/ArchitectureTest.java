package io.omnipaxos;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.omnipaxos.fixtures.Repository;
import io.omnipaxos.internal.leadership.admission.Admissions;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.node.OmniPaxosNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The way of the data is one direction, and the protocol is a pure function: see the design. */
@AnalyzeClasses(packages = "io.omnipaxos", importOptions = ArchitectureTest.OnlyTheLibrary.class)
@ArchTag("component")
class ArchitectureTest {

    private static final String ROOT = "io.omnipaxos";

    /** From left to right. A package may use those of the sets before its own, and its own subpackages. */
    private static final List<Set<String>> ORDER = List.of(
            Set.of("internal.support.prose", "internal.support.timing"),
            Set.of(
                    "backup",
                    "internal.protocol.cbor",
                    "cluster",
                    "internal.support.concurrent",
                    "internal.support.heap"),
            Set.of("internal.protocol.directory"),
            Set.of("log"),
            Set.of("message", "internal.protocol.workload"),
            Set.of("internal.protocol.wire"),
            Set.of("effect"),
            Set.of("internal.protocol.effect"),
            Set.of("election", "lease"),
            Set.of(
                    "internal.protocol.election",
                    "internal.protocol.lease",
                    "internal.protocol.replication",
                    "internal.protocol.identity"),
            Set.of("replica"),
            Set.of("storage", "transport", "statemachine", "leadership"),
            Set.of("internal.support.keys", "internal.node.slots", "internal.node.tickets"),
            Set.of("internal.leadership.work"),
            Set.of("internal.node.apply", "internal.leadership.admission", "lock"),
            Set.of("node", "service"),
            Set.of("internal.leadership.tenure", "internal.coordination.grant"),
            Set.of("internal.node.runtime"),
            Set.of("internal.log.embedded", "internal.log.database"),
            Set.of("internal.service"),
            Set.of("internal.service.job", "internal.service.map", "internal.service.session", "internal.log.memory"),
            Set.of("internal.coordination.session"),
            Set.of("internal.coordination.names", "internal.coordination.locks"),
            Set.of("internal.coordination"),
            Set.of(""));

    private static final Set<String> PURE = Set.of(
            "cluster",
            "log",
            "message",
            "effect",
            "election",
            "lease",
            "replica",
            "internal.protocol.cbor",
            "internal.protocol.wire",
            "internal.protocol.effect",
            "internal.protocol.election",
            "internal.protocol.lease",
            "internal.protocol.replication",
            "internal.protocol.identity");

    @ArchTest
    static final ArchRule packages_use_only_what_is_left_of_them =
            classes().that(not(isTheFacade())).should(useOnlyWhatIsLeft()).allowEmptyShould(true);

    @ArchTest
    static final ArchRule packages_have_no_cycles = slices().assignedFrom(eachPackage())
            .namingSlices("package $1")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(isTheFacade(), alwaysTrue())
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule the_protocol_has_no_clock_thread_randomness_io_or_logger = noClasses()
            .that(arePure())
            .should()
            .dependOnClassesThat(reachOutside())
            .orShould()
            .accessTargetWhere(readsTimeOrRandomness())
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule the_protocol_iterates_in_the_same_order_in_every_run = noClasses()
            .that(arePure())
            .should()
            .accessTargetWhere(makesACollectionOfAnyOrder())
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule every_package_is_null_marked =
            classes().should(beInANullMarkedPackage()).allowEmptyShould(true);

    @ArchTest
    static final ArchRule the_core_stands_alone = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(ROOT + "..", "java..", "org.jspecify..", "org.slf4j..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule services_know_only_the_log_interface = classes()
            .that()
            .resideInAPackage(ROOT + "..service..")
            .should()
            .onlyDependOnClassesThat(describe("are the log interface, or independent of any log", type -> {
                JavaClass target = type.getBaseComponentType();
                return !isOurs(target)
                        || area(target)
                                .matches(
                                        "service|internal.service.*|internal.support.keys|statemachine|internal.protocol.cbor")
                        || target.getName()
                                .matches(
                                        ".*[.](apply[.](Services?|Session|SessionState|DataWriter.*|FeatureLevelAware|LeaderTokenAware)|log[.]Command|runtime[.]ServiceLog|node[.](Committed|AppendException.*))");
            }));

    @ArchTest
    static final ArchRule services_are_deterministic = noClasses()
            .that()
            .resideInAPackage(ROOT + "..service..")
            .should()
            .accessTargetWhere(readsTimeOrRandomness())
            .orShould()
            .accessTargetWhere(makesACollectionOfAnyOrder());

    @ArchTest
    static final ArchRule applying_and_admission_do_not_know_the_protocol = noClasses()
            .that()
            .resideInAnyPackage(
                    ROOT + ".internal.node.apply",
                    ROOT + ".internal.leadership.admission",
                    ROOT + ".internal.log.memory",
                    ROOT + ".internal.coordination.grant",
                    ROOT + ".internal.leadership.tenure",
                    ROOT + ".internal.leadership.work")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + ".replica",
                    ROOT + ".internal.protocol.replication",
                    ROOT + "..election..",
                    ROOT + ".message",
                    ROOT + ".transport");

    @ArchTest
    static final ArchRule the_runtime_and_the_database_log_do_not_know_the_replica = noClasses()
            .that()
            .resideInAnyPackage(ROOT + ".internal.node.runtime", ROOT + ".internal.log.database")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ROOT + ".replica", ROOT + ".internal.protocol.replication", ROOT + "..election..");

    /** So no caller, from an annotation down to the runtime, can depend on the mode. */
    @ArchTest
    static final ArchRule only_the_facade_chooses_a_log = noClasses()
            .that(not(isTheFacade()))
            .and()
            .resideOutsideOfPackages(ROOT + ".internal.log.embedded", ROOT + ".internal.log.database")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ROOT + ".internal.log.embedded", ROOT + ".internal.log.database");

    /** Whatever ends work, waits for it or calls a listener would be another copy of the life cycle. */
    @ArchTest
    static final ArchRule leaderships_share_one_life_cycle = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT + ".internal.leadership.tenure", ROOT + ".internal.leadership.admission")
            .should()
            .accessTargetWhere(describe(
                    "drains, interrupts or notifies",
                    access -> access.getTargetOwner().isEquivalentTo(LeadershipListener.class)
                                    && !access.getName().equals("NONE")
                            || access.getTargetOwner().isEquivalentTo(Admissions.class)
                                    && Set.of("<init>", "drained", "interruptRunning", "cancelRunning")
                                            .contains(access.getName())));

    /** It is in the package of the node's public types, and assembles the packages that use them. */
    private static DescribedPredicate<JavaClass> isTheFacade() {
        return JavaClass.Predicates.belongToAnyOf(OmniPaxosNode.class);
    }

    private static ArchCondition<JavaClass> useOnlyWhatIsLeft() {
        return new ArchCondition<>("use only the packages that are left of their own in " + ORDER) {
            @Override
            public void check(JavaClass origin, ConditionEvents events) {
                for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                    JavaClass target = dependency.getTargetClass().getBaseComponentType();
                    if (isOurs(target) && !mayUse(area(origin), area(target))) {
                        events.add(SimpleConditionEvent.violated(origin, dependency.getDescription()));
                    }
                }
            }
        };
    }

    private static boolean mayUse(String origin, String target) {
        return origin.equals(target) || place(target) < place(origin);
    }

    private static int place(String area) {
        for (int place = 0; place < ORDER.size(); place++) {
            if (ORDER.get(place).contains(area)) {
                return place;
            }
        }
        throw new AssertionError("The package '" + area + "' has no place yet: give it one in " + ORDER);
    }

    private static boolean isOurs(JavaClass type) {
        return type.getPackageName().equals(ROOT) || type.getPackageName().startsWith(ROOT + ".");
    }

    /** An internal package, or else the package directly below the root; empty for the root itself. All storage is one area. */
    private static String area(JavaClass type) {
        String name = type.getPackageName().replaceFirst("[.]internal[.](protocol[.]storage|log[.]file)", ".storage");
        String[] parts = name.equals(ROOT)
                ? new String[] {""}
                : name.substring(ROOT.length() + 1).split("\\.", -1);
        return parts[0].equals("internal") ? String.join(".", parts) : parts[0];
    }

    private static SliceAssignment eachPackage() {
        return new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return SliceIdentifier.of(type.getPackageName());
            }

            @Override
            public String getDescription() {
                return "each package";
            }
        };
    }

    private static DescribedPredicate<JavaClass> arePure() {
        return describe("are of the protocol", type -> PURE.contains(area(type)));
    }

    private static DescribedPredicate<JavaClass> reachOutside() {
        Set<String> packages =
                Set.of("java.io", "java.net", "java.nio.channels", "java.nio.file", "java.security", "org.slf4j");
        return describe("reach outside", type -> {
            String name = type.getPackageName();
            return packages.stream().anyMatch(each -> name.equals(each) || name.startsWith(each + "."))
                    || name.startsWith("java.util.concurrent") && !type.isEquivalentTo(TimeUnit.class)
                    || name.startsWith("java.util.random")
                    || type.isAssignableTo(Random.class)
                    || type.isEquivalentTo(java.util.SplittableRandom.class)
                    || type.isAssignableTo(Thread.class)
                    || type.isAssignableTo(java.time.Clock.class);
        });
    }

    private static DescribedPredicate<JavaAccess<?>> readsTimeOrRandomness() {
        Map<String, Set<String>> members = Map.of(
                "java.lang.System", Set.of("nanoTime", "currentTimeMillis", "identityHashCode"),
                "java.lang.Math", Set.of("random"),
                "java.lang.StrictMath", Set.of("random"),
                "java.util.UUID", Set.of("randomUUID"),
                "java.util.Collections", Set.of("shuffle"));
        return describe("reads time or randomness", access -> {
            String owner = access.getTargetOwner().getName();
            String member = access.getTarget().getName();
            return members.getOrDefault(owner, Set.of()).contains(member)
                    || owner.startsWith("java.time.") && member.equals("now")
                    || owner.equals("java.util.Date") && isConstructor(access);
        });
    }

    /** Set.of and its like order their elements anew in each process, by a salt. */
    private static DescribedPredicate<JavaAccess<?>> makesACollectionOfAnyOrder() {
        Set<String> types = Set.of(
                HashMap.class.getName(),
                HashSet.class.getName(),
                IdentityHashMap.class.getName(),
                WeakHashMap.class.getName(),
                "java.util.concurrent.ConcurrentHashMap");
        Map<String, Set<String>> members = Map.of(
                Set.class.getName(), Set.of("of", "copyOf"),
                Map.class.getName(), Set.of("of", "copyOf", "ofEntries"),
                Collectors.class.getName(), Set.of("toSet", "toUnmodifiableSet", "toUnmodifiableMap"));
        return describe("makes a collection whose order differs between runs", access -> {
            String owner = access.getTargetOwner().getName();
            return types.contains(owner) && isConstructor(access)
                    || members.getOrDefault(owner, Set.of())
                                    .contains(access.getTarget().getName())
                            && !holdsAtMostOneElement(access);
        });
    }

    private static boolean holdsAtMostOneElement(JavaAccess<?> access) {
        if (!(access.getTarget() instanceof CodeUnitAccessTarget target)
                || !target.getName().equals("of")) {
            return false;
        }
        List<JavaClass> parameters = target.getRawParameterTypes();
        int ofOneElement = target.getOwner().isEquivalentTo(Map.class) ? 2 : 1;
        return parameters.size() <= ofOneElement && parameters.stream().noneMatch(JavaClass::isArray);
    }

    private static boolean isConstructor(JavaAccess<?> access) {
        return access.getTarget().getName().equals("<init>");
    }

    private static ArchCondition<JavaClass> beInANullMarkedPackage() {
        return new ArchCondition<>("be in a package whose package-info says @NullMarked") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                JavaPackage home = type.getPackage();
                if (!home.isAnnotatedWith(NullMarked.class)) {
                    events.add(SimpleConditionEvent.violated(
                            type, "the package of " + type.getName() + " is not @NullMarked"));
                }
            }
        };
    }

    /** Leaves out the tests, also those in the test jars of other modules. */
    static final class OnlyTheLibrary implements ImportOption {

        @Override
        public boolean includes(Location location) {
            return location.matches(Repository.LIBRARY);
        }
    }
}
