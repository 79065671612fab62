package io.omnipaxos.spring;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(
        packages = {"io.omnipaxos.spring", "io.omnipaxos.internal"},
        importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTests {

    /** The relocated HttpCore has cycles of its own. */
    @ArchTest
    static final ArchRule packagesHaveNoCycles = slices().matching("io.omnipaxos.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(resideInAPackage("io.omnipaxos.spring.http.core5.."), alwaysTrue());

    /** The failure analyzers describe the properties, and no class depends on them. */
    @ArchTest
    static final ArchRule onlyConfigurationKnowsEverything = noClasses()
            .that()
            .resideOutsideOfPackages("io.omnipaxos.spring.autoconfigure", "io.omnipaxos.internal.diagnostics")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.omnipaxos.spring.autoconfigure");

    /** HttpCore is relocated in the transport's jar, so a reference from this module would not link in an application. */
    @ArchTest
    static final ArchRule onlyTheTransportUsesHttpCore = noClasses()
            .that()
            .resideOutsideOfPackage("io.omnipaxos.spring.http..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.hc..", "io.omnipaxos.spring.http.core5..");
}
