package io.omnipaxos.http;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.omnipaxos.fixtures.Repository;

@AnalyzeClasses(
        packages = {"io.omnipaxos.http", "io.omnipaxos.internal.http"},
        importOptions = TransportArchitectureTest.OnlyTheLibrary.class)
@ArchTag("component")
class TransportArchitectureTest {

    @ArchTest
    static final ArchRule usesNeitherSpringNorServlets =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.springframework..", "jakarta..");

    @ArchTest
    static final ArchRule clientAndServerShareOnlyTheLayersBelowThem = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitecture()
            .layer("transport")
            .definedBy("io.omnipaxos.http", "io.omnipaxos.http.server")
            .layer("client")
            .definedBy("io.omnipaxos.internal.http.client")
            .layer("server")
            .definedBy("io.omnipaxos.internal.http.server")
            .layer("settings")
            .definedBy("io.omnipaxos.http.settings")
            .layer("authentication")
            .definedBy("io.omnipaxos..http.authentication")
            .layer("protocol")
            .definedBy("io.omnipaxos.internal.http.protocol")
            .layer("support")
            .definedBy("io.omnipaxos.internal.http.support", "io.omnipaxos.internal.http.connection")
            .layer("stream")
            .definedBy("io.omnipaxos.internal.http.stream")
            .whereLayer("transport")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("client")
            .mayOnlyBeAccessedByLayers("transport")
            .whereLayer("server")
            .mayOnlyBeAccessedByLayers("transport")
            .whereLayer("authentication")
            .mayOnlyAccessLayers("protocol", "support")
            .whereLayer("protocol")
            .mayNotAccessAnyLayer()
            .whereLayer("support")
            .mayNotAccessAnyLayer();

    /** Leaves out the tests, also those in the test jars of other modules. */
    static final class OnlyTheLibrary implements ImportOption {

        @Override
        public boolean includes(Location location) {
            return location.matches(Repository.LIBRARY) && !location.contains("/core5/");
        }
    }
}
