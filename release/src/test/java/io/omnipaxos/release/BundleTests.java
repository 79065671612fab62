package io.omnipaxos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.ApiPage;
import io.omnipaxos.fixtures.DocumentedTypes;
import io.omnipaxos.fixtures.Releases;
import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.w3c.dom.NodeList;

/** Runs the command in docs/internals/releasing.md, and checks the bundle against the requirements of Maven Central. */
@Tag("long")
class BundleTests {

    /** Never released, so no repository other than the bundle has it. */
    private static final String VERSION = "999.0.0";

    private static final String URL = "https://example.org/omnipaxos";
    private static final String BOM = "omnipaxos-bom";
    private static final String STARTER = "omnipaxos-spring-boot-starter";
    private static final String TRANSPORT = "omnipaxos-transport-http";
    private static final List<String> JARS = List.of(
            "omnipaxos-autoconfigure",
            "omnipaxos-core",
            "omnipaxos-protocol",
            "omnipaxos-simulator",
            "omnipaxos-spring",
            "omnipaxos-spring-actuator",
            "omnipaxos-spring-adapters",
            STARTER,
            "omnipaxos-spring-boot-starter-test",
            "omnipaxos-spring-jdbc",
            "omnipaxos-spring-jobs",
            "omnipaxos-spring-redis",
            "omnipaxos-storage-contract",
            TRANSPORT);
    private static final List<String> ARTIFACTS =
            Stream.concat(Stream.of(BOM), JARS.stream()).toList();
    private static final List<String> JAR_SUFFIXES = List.of(".jar", "-sources.jar", "-javadoc.jar");

    @TempDir
    static Path directory;

    private static ProjectCopy project;
    private static ThrowawayKey key;
    private static Path localRepository;
    private static Path bundle;

    @BeforeAll
    static void buildBundle() throws Exception {
        project = ProjectCopy.in(directory.resolve("project copy"));
        key = ThrowawayKey.generate();
        localRepository = directory.resolve("local-repository");
        bundle = directory.resolve("bundle");

        ProjectCopy.Result result = project.run(
                documentedArguments(),
                Map.of("MAVEN_GPG_KEY", key.armored(), "MAVEN_GPG_PASSPHRASE", ThrowawayKey.PASSPHRASE),
                localRepository);

        assertThat(result.exitCode()).as(result.output()).isZero();
        Path zip = project.root().resolve("release/target/omnipaxos-" + VERSION + "-bundle.zip");
        for (String name : entries(zip)) {
            Files.createDirectories(bundle.resolve(name).getParent());
            Files.write(bundle.resolve(name), read(zip, name));
        }
    }

    @Test
    void containsOnlyThePublishedFilesInRepositoryLayout() throws IOException {
        Stream<Path> expected = publishedFiles().stream()
                .flatMap(file -> Stream.of("", ".asc", ".md5", ".sha1").map(suffix -> Path.of(file + suffix)));

        try (Stream<Path> files = Files.walk(bundle)) {
            assertThat(files.filter(Files::isRegularFile)).containsExactlyInAnyOrderElementsOf(expected.toList());
        }
    }

    @Test
    void signaturesVerify() throws Exception {
        for (Path file : publishedFiles()) {
            Path signature = Path.of(file + ".asc");
            assertThat(signature).content().startsWith("-----BEGIN PGP SIGNATURE-----");
            assertThat(key.verifies(signature, file)).as("%s", signature).isTrue();
        }
        assertThat(key.verifies(file(BOM, ".pom.asc"), file(STARTER, ".pom"))).isFalse();
    }

    @Test
    void checksumsMatch() throws Exception {
        for (Path file : publishedFiles()) {
            assertThat(Path.of(file + ".md5")).hasContent(digest("MD5", file));
            assertThat(Path.of(file + ".sha1")).hasContent(digest("SHA-1", file));
        }
    }

    @ParameterizedTest
    @FieldSource("ARTIFACTS")
    void pomHasTheRequiredMetadata(String artifact) throws Exception {
        assertThat(pom(artifact, "groupId")).containsExactly("io.omnipaxos");
        assertThat(pom(artifact, "artifactId")).containsExactly(artifact);
        assertThat(pom(artifact, "version")).containsExactly(VERSION);
        assertThat(pom(artifact, "name")).singleElement().asString().startsWith("OmniPaxos ");
        assertThat(pom(artifact, "description")).singleElement().asString().isNotBlank();
        assertThat(pom(artifact, "url")).containsExactly(URL);
        assertThat(pom(artifact, "licenses/license/*"))
                .containsExactly("Apache-2.0", "https://www.apache.org/licenses/LICENSE-2.0");
        assertThat(pom(artifact, "developers/developer/*"))
                .containsExactly("omnipaxos", "The OmniPaxos for Spring Boot project", URL);
        assertThat(pom(artifact, "scm/*")).containsExactly("scm:git:" + URL, "scm:git:" + URL, URL);
    }

    @ParameterizedTest
    @FieldSource("ARTIFACTS")
    void pomIsSelfContained(String artifact) throws Exception {
        assertThat(file(artifact, ".pom"))
                .content()
                .doesNotContain("<parent>", "<repositories>", "${", "SNAPSHOT", "httpcore5");
        assertThat(pom(artifact, "dependencies/dependency[not(version)]")).isEmpty();
    }

    @Test
    void bomManagesOnlyThePublishedJars() throws Exception {
        String managed = "dependencyManagement/dependencies/dependency/";

        assertThat(pom(BOM, managed + "artifactId")).containsExactlyInAnyOrderElementsOf(JARS);
        assertThat(pom(BOM, managed + "version")).containsOnly(VERSION);
    }

    @ParameterizedTest
    @FieldSource("JARS")
    void jarsContainTheLicense(String artifact) throws IOException {
        for (String suffix : JAR_SUFFIXES) {
            assertThat(text(file(artifact, suffix), "META-INF/LICENSE"))
                    .isEqualTo(Files.readString(project.root().resolve("LICENSE")));
        }
    }

    @Test
    void transportContainsTheNoticeOfTheShadedLibrary() throws IOException {
        assertThat(text(file(TRANSPORT, ".jar"), "META-INF/NOTICE"))
                .contains("io.omnipaxos.internal.http.core5", "Apache HttpComponents Core HTTP/1.1", "Copyright");
    }

    @Test
    void jarsAreNamedModulesWithoutSplitPackages() {
        Path[] jars = JARS.stream().map(artifact -> file(artifact, ".jar")).toArray(Path[]::new);
        List<ModuleDescriptor> modules = ModuleFinder.of(jars).findAll().stream()
                .map(ModuleReference::descriptor)
                .toList();

        assertThat(modules.stream().map(ModuleDescriptor::name))
                .containsExactlyInAnyOrderElementsOf(JARS.stream()
                        .map(artifact -> "io." + artifact.replace('-', '.'))
                        .toList());
        assertThat(modules.stream().flatMap(module -> module.packages().stream()))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @FieldSource("JARS")
    void sourcesAreCompleteAndJavadocCoversOnlyTheApi(String artifact) throws IOException {
        Path sourceRoot = Repository.publishedModules().stream()
                .filter(module -> module.endsWith(artifact))
                .findAny()
                .orElseThrow()
                .resolve("src/main/java");
        ApiPage api = ApiPage.read();
        List<String> sources = new ArrayList<>();
        List<String> pages = new ArrayList<>();
        for (Path source : filesBelow(sourceRoot)) {
            String name = sourceRoot.relativize(source).toString().replace('\\', '/');
            sources.add(name);
            if (api.covers(name.replace(".java", "").replace('/', '.'))
                    && Files.readString(source).contains("\npublic ")) {
                pages.add(name.replace(".java", ".html"));
            }
        }

        assertThat(entries(file(artifact, "-sources.jar")))
                .filteredOn(name -> name.endsWith(".java"))
                .containsExactlyInAnyOrderElementsOf(sources);
        assertThat(entries(file(artifact, "-javadoc.jar")))
                .contains(artifact.equals(STARTER) ? "META-INF/README.md" : "index.html")
                .noneMatch(name -> name.contains("/internal/") || name.contains("/core5/"))
                .filteredOn(name -> name.matches("io/.*/[A-Z]\\w*\\.html"))
                .containsExactlyInAnyOrderElementsOf(pages);
        if (!artifact.equals(STARTER)) {
            assertThat(text(file(artifact, "-javadoc.jar"), "index.html")).contains("@LeaderOnly");
        }
    }

    /** Classes move between the jars, but an application that names only one artifact must still find the documented ones. */
    @Test
    void aReleasedArtifactBringsItsDocumentedTypesAndScripts() throws IOException {
        Set<String> types = DocumentedTypes.read().names();

        assertThat(filesBelow(Releases.directory()))
                .filteredOn(Repository::isLibrary)
                .isNotEmpty()
                .allSatisfy(released -> assertBrings(types, released));
    }

    private static void assertBrings(Set<String> types, Path released) throws Exception {
        String artifact = released.getFileName().toString().replaceFirst("-\\d.*", "");

        assertThat(entries(released))
                .filteredOn(entry -> entry.endsWith(".sql")
                        || types.contains(entry.replace(".class", "").replace('/', '.')))
                .isSubsetOf(entriesWithDependencies(artifact));
    }

    private static Set<String> entriesWithDependencies(String artifact) throws Exception {
        Set<String> entries = new HashSet<>(entries(file(artifact, ".jar")));
        String required = "[groupId='io.omnipaxos' and scope='compile' and not(optional='true')]";
        for (String dependency : pom(artifact, "dependencies/dependency" + required + "/artifactId")) {
            entries.addAll(entriesWithDependencies(dependency));
        }
        return entries;
    }

    @Test
    void nodesReportTheReleaseVersion() throws IOException {
        assertThat(text(file("omnipaxos-protocol", ".jar"), "io/omnipaxos/internal/protocol/directory/version.txt"))
                .isEqualToIgnoringNewLines(VERSION);
    }

    @Test
    void installsNoArtifact() throws IOException {
        assertThat(filesBelow(localRepository))
                .isNotEmpty()
                .noneMatch(file -> file.toString().contains(VERSION));
    }

    @Test
    void applicationCompilesAgainstTheBundle() throws Exception {
        Path consumer = project.root().resolve("release/src/test/resources/consumer");

        ProjectCopy.Result result = project.run(
                List.of(
                        "-B",
                        "-f",
                        consumer.toString(),
                        "compiler:compile",
                        "-Dbundle.url=" + bundle.toUri(),
                        "-Dbundle.version=" + VERSION,
                        "-Dcompiler.version=" + System.getProperty("compiler.version")),
                Map.of(),
                directory.resolve("consumer-repository"));

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(consumer.resolve("target/classes/Invoices.class")).exists();
    }

    @Test
    void refusesMissingParameters() throws Exception {
        List<String> arguments = documentedArguments().stream()
                .filter(argument -> !argument.startsWith("-D"))
                .map(argument -> argument.replace("release,", ""))
                .toList();

        ProjectCopy.Result result = project.run(arguments, Map.of(), localRepository);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output())
                .contains("A bundle needs sources and Javadoc")
                .contains("A bundle needs a release version")
                .contains("A bundle needs the HTTPS URL of the source repository")
                .contains("A bundle needs a signing key");
    }

    @Test
    void refusesMisplacedSecretsWithoutPrintingThem() throws Exception {
        List<String> arguments = documentedArguments().stream()
                .map(argument -> argument.replace("https://", "https://ci:misplaced-secret@"))
                .toList();

        ProjectCopy.Result result =
                project.run(arguments, Map.of("MAVEN_GPG_KEY", "misplaced-secret"), localRepository);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output())
                .contains("MAVEN_GPG_KEY does not contain", "without credentials")
                .doesNotContain("misplaced-secret");
    }

    private static List<String> documentedArguments() throws IOException {
        String command = Files.readAllLines(project.root().resolve("docs/internals/releasing.md")).stream()
                .filter(line -> line.startsWith("./mvnw "))
                .findFirst()
                .orElseThrow();
        return Stream.of(command.replace("\"", "").split(" "))
                .skip(1)
                .map(argument -> argument.replace("<url>", URL).replaceAll("(?<=-Drevision=).*", VERSION))
                .toList();
    }

    private static List<Path> publishedFiles() {
        List<Path> files = new ArrayList<>();
        ARTIFACTS.forEach(artifact -> files.add(file(artifact, ".pom")));
        for (String artifact : JARS) {
            JAR_SUFFIXES.forEach(suffix -> files.add(file(artifact, suffix)));
            files.add(file(artifact, "-cyclonedx.json"));
            files.add(file(artifact, "-cyclonedx.xml"));
        }
        return files;
    }

    private static Path file(String artifact, String suffix) {
        return bundle.resolve(Path.of("io", "omnipaxos", artifact, VERSION, artifact + "-" + VERSION + suffix));
    }

    private static List<String> pom(String artifact, String path) throws Exception {
        NodeList nodes = (NodeList) XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        "/project/" + path,
                        DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(file(artifact, ".pom").toFile()),
                        XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(index -> nodes.item(index).getTextContent())
                .toList();
    }

    private static String digest(String algorithm, Path file) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(Files.readAllBytes(file)));
    }

    private static List<Path> filesBelow(Path root) throws IOException {
        if (!Files.exists(root)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static List<String> entries(Path archive) throws IOException {
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            return zip.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        }
    }

    private static String text(Path archive, String name) throws IOException {
        return new String(read(archive, name), StandardCharsets.UTF_8);
    }

    private static byte[] read(Path archive, String name) throws IOException {
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            ZipEntry entry = zip.getEntry(name);
            assertThat(entry).as("%s in %s", name, archive).isNotNull();
            return zip.getInputStream(entry).readAllBytes();
        }
    }
}
