package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.omnipaxos.fixtures.FreePorts;
import io.omnipaxos.http.authentication.PeerSecurity;
import io.omnipaxos.internal.spring.binding.StorageDirectory;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.OmniPaxosStartupException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.StringUtils;

/** What a deployed process may not rely on, and who counts as one. */
class DeploymentTests {

    @TempDir
    private Path directory;

    private final ApplicationContextRunner deployed = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration.class))
            .withBean(Deployment.class, () -> new Deployment(true, true));

    @Test
    @Tag("feature")
    void replicasWithoutSettingsAreRefusedWithAllThatASingleOneNeeds() {
        deployed.withPropertyValues("omnipaxos.storage.type=memory")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("every replica would lead")
                        .isInstanceOfSatisfying(
                                OmniPaxosStartupException.class,
                                refusal -> assertThat(refusal.faults().get(0).action())
                                        .contains("single-node=true", "volume", "Recreate")));
    }

    @Test
    void aLogWithoutAVolumeIsRefusedBeforeItIsCreated() {
        deployed.withPropertyValues("omnipaxos.single-node=true", "omnipaxos.storage.directory=" + directory)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("is not on a persistent volume"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aMissingDirectoryBeyondAsciiIsRefusedWithTheCause() throws IOException {
        assumeTrue(Charset.forName(System.getProperty("sun.jnu.encoding")).equals(StandardCharsets.UTF_8));
        Files.createDirectory(directory.resolve("donn\u00e9es"));

        assertThat(StorageDirectory.fault(directory + "/donn\u00c3\u00a9es/log"))
                .contains("ISO-8859-1");
        assertThat(StorageDirectory.fault(directory + "/donn\u00e9es/log")).isNull();
    }

    @Test
    void aConfirmedSingleNodeInMemoryStarts() {
        deployed.withPropertyValues("omnipaxos.single-node=true", "omnipaxos.storage.type=memory")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void peersOnLoopbackAreATrialThatNeedsNoVolumeAndHasASecret() {
        deployed.withPropertyValues(
                        "omnipaxos.pid=1",
                        "omnipaxos.peers.2=http://localhost:" + FreePorts.one(),
                        "omnipaxos.transport.port=0",
                        "omnipaxos.transport.shared-secret=${UNSET_SECRET_OF_THE_PEERS_IN_PRODUCTION}",
                        "omnipaxos.storage.directory=" + directory)
                .run(context -> {
                    assertThat(context.getBean(NodeSettings.class).bootstrap().needsAllMembers())
                            .isFalse();
                    assertThat(context.getBean(PeerSecurity.class).secret())
                            .isEqualTo(HostSecret.in(Path.of(System.getProperty("user.home"))));
                });
    }

    @Test
    void aShortSecretIsRefusedWithoutBeingShown() {
        deployed.withPropertyValues("omnipaxos.transport.shared-secret=hush")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("less than 32 characters")
                        .hasMessageNotContaining("hush"));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void nodesThatStartTogetherGetOneSecretThatOnlyTheirUserCanRead() throws IOException {
        List<String> secrets = IntStream.range(0, 8)
                .parallel()
                .mapToObj(node -> HostSecret.in(directory))
                .toList();

        assertThat(secrets)
                .containsOnly(secrets.get(0))
                .doesNotContain(HostSecret.in(Files.createDirectory(directory.resolve("other"))));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(".omnipaxos-secret"))))
                .isEqualTo("rw-------");

        Files.setPosixFilePermissions(
                directory.resolve(".omnipaxos-secret"), PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThatThrownBy(() -> HostSecret.in(directory)).hasMessageContaining("other users can read it");
    }

    /** The ancestors begin with process 1. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                      | true
            /usr/lib/systemd/systemd --system                       | true
            /usr/bin/dash -c start                                  | true
            /sbin/docker-init,/bin/busybox start.sh                 | true
            /sbin/docker-init,/usr/bin/tini --                      | true
            /usr/bin/dash start.sh,runuser -u app                   | true
            /usr/bin/dash -c a-long-script ...,/usr/sbin/runuser    | true
            /sbin/init,/usr/bin/bash,/usr/bin/sudo                  | false
            /usr/bin/bash                                           | false
            /sbin/init,/usr/sbin/sshd,/usr/bin/bash -l              | false
            /sbin/init,/usr/bin/zsh,/usr/bin/bash start.sh          | false
            /sbin/launchd,/Applications/IDE.app/Contents/MacOS/ide  | false
            """)
    void onlyScriptsAndLaunchersMayLieBetweenProcessOneAndADeployedProcess(String ancestors, boolean deployed) {
        ProcessHandle last = null;
        long pid = 0;
        for (String line : StringUtils.tokenizeToStringArray(ancestors + ",/usr/bin/java -jar app.jar", ",")) {
            String[] words = line.split(" ", -1);
            ProcessHandle.Info info = mock();
            // Without a path, it stands for the process of another user.
            given(info.command()).willReturn(Optional.of(words[0]).filter(command -> command.startsWith("/")));
            given(info.commandLine()).willReturn(Optional.of(line));
            // The JDK omits arguments that exceed a page.
            given(info.arguments())
                    .willReturn(Optional.of(Arrays.copyOfRange(words, 1, words.length))
                            .filter(_ -> !line.endsWith("...")));
            ProcessHandle process = mock();
            given(process.info()).willReturn(info);
            given(process.pid()).willReturn(++pid);
            given(process.parent()).willReturn(Optional.ofNullable(last));
            last = process;
        }

        assertThat(Deployment.isStartedByInit(last)).isEqualTo(deployed);
    }

    @Test
    void aLocalDatabaseIsRefusedUnlessThereIsOneInstance() {
        ApplicationContextRunner local = deployed.withPropertyValues("omnipaxos.mode=database")
                .withBean(
                        DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:deployed;DB_CLOSE_DELAY=-1"));

        local.run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("local H2 database"));
        local.withPropertyValues("omnipaxos.single-node=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aTestInAPodIsNotDeployed() {
        assertThat(Deployment.of(new MockEnvironment().withProperty("spring.main.cloud-platform", "kubernetes"))
                        .detected())
                .isFalse();
    }

    /** The process has the test libraries on its class path. */
    @ParameterizedTest
    @CsvSource({
        "spring.main.cloud-platform=none, , false",
        "spring.main.cloud-platform=kubernetes, , true",
        "spring.main.cloud-platform=kubernetes, spring.context.exit=onRefresh, false"
    })
    void aProcessIsDeployedOnAPlatformExceptInATrainingRun(String platform, String other, String detected)
            throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-D" + platform,
                "-D" + (other == null ? platform : other),
                Probe.class.getName());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));

        Process process = builder.start();

        assertThat(process.inputReader().lines()).last().isEqualTo(detected);
        assertThat(process.waitFor()).isZero();
    }

    static final class Probe {

        private Probe() {}

        public static void main(String[] arguments) {
            System.out.println(Deployment.of(new StandardEnvironment()).detected());
        }
    }
}
