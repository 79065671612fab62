package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.cluster.Quorums;
import io.omnipaxos.internal.spring.binding.BoundValues;
import io.omnipaxos.internal.spring.binding.ForeignPeerVariables;
import io.omnipaxos.internal.spring.binding.PodName;
import io.omnipaxos.internal.spring.maps.MapLimits;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.OmniPaxosStartupException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.assertj.ApplicationContextAssertProvider;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.support.SpringFactoriesLoader;

class OmniPaxosConfigTests {

    private final ApplicationContextRunner contextRunner =
            new ApplicationContextRunner().withUserConfiguration(PropertiesConfiguration.class);

    private final ApplicationContextRunner threeNodes = contextRunner.withPropertyValues(
            "omnipaxos.pid=1", "omnipaxos.peers.2=http://127.0.0.1:8082", "omnipaxos.peers.3=http://127.0.0.1:8083");

    @Test
    void areAClusterOfOneWithoutPidAndPeers() {
        contextRunner.run(context -> {
            NodeSettings node = settings(context);
            assertThat(node.pid()).isEqualTo(1);
            assertThat(node.configuration().nodes()).containsExactly(1L);
            assertThat(node.clusterId()).isEqualTo("omnipaxos");
            assertThat(node.tickInterval()).isEqualTo(Duration.ofMillis(50));
            assertThat(node.electionTicks()).isEqualTo(10);
            assertThat(node.resendTicks()).isEqualTo(5);
            assertThat(node.maxClockDrift()).isEqualTo(0.1);
            assertThat(node.drainTimeout()).isEqualTo(Duration.ofSeconds(10));
            assertThat(node.revokeTimeout()).isEqualTo(Duration.ofSeconds(10));
            assertThat(node.maxMessageBytes()).isEqualTo(1 << 20);
            assertThat(node.snapshotEntries()).isEqualTo(100_000);
            assertThat(node.snapshotBytes()).isEqualTo(64 << 20);
        });
    }

    @Test
    void deriveDefaultsFromOtherProperties() {
        threeNodes
                .withPropertyValues("omnipaxos.tick-interval=20ms", "omnipaxos.cluster-id=billing")
                .run(context -> {
                    DerivedSettings derived = context.getBean(DerivedSettings.class);
                    assertThat(derived.leaseDuration()).isEqualTo(Duration.ofMillis(200));
                    assertThat(derived.leaderlessAfter()).isEqualTo(Duration.ofSeconds(2));
                    assertThat(derived.storageDirectory()).isEqualTo(Path.of("omnipaxos", "billing", "1"));
                    assertThat(settings(context).configuration().quorums().read())
                            .isEqualTo(2);
                    assertThat(settings(context).configuration().quorums().write())
                            .isEqualTo(2);
                });
    }

    @Test
    void deriveTheLargestValueOfAMapFromTheLargestMessage() {
        contextRunner
                .withPropertyValues("omnipaxos.transport.max-message-size=8MB", "omnipaxos.map.max-entries=7")
                .run(context -> assertThat(
                                context.getBean(DerivedSettings.class).mapLimits())
                        .isEqualTo(new MapLimits(512, 1 << 20, 7, 64 << 20)));
        contextRunner
                .withPropertyValues("omnipaxos.map.max-value-size=1KB", "omnipaxos.map.max-total-size=2MB")
                .run(context -> assertThat(
                                context.getBean(DerivedSettings.class).mapLimits())
                        .isEqualTo(new MapLimits(512, 1024, 100_000, 64 << 20, 2 << 20)));
    }

    @Test
    void sayAfterHowMuchASnapshotIsTaken() {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.storage.snapshot-after-entries=500", "omnipaxos.storage.snapshot-after-size=2MB")
                .run(context -> {
                    NodeSettings node = settings(context);
                    assertThat(node.snapshotEntries()).isEqualTo(500);
                    assertThat(node.snapshotBytes()).isEqualTo(2 << 20);
                });
    }

    @Test
    void bindInSnakeCase() {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.election_tick_timeout=20",
                        "omnipaxos.resend_message_tick_timeout=7",
                        "omnipaxos.leader_priority=3",
                        "omnipaxos.configuration_id=4",
                        "omnipaxos.flexible_quorum.read_quorum_size=1")
                .run(context -> {
                    NodeSettings node = settings(context);
                    assertThat(node.electionTicks()).isEqualTo(20);
                    assertThat(node.resendTicks()).isEqualTo(7);
                    assertThat(node.priority()).isEqualTo(3);
                    assertThat(node.configuration().id()).isEqualTo(4);
                });
    }

    @Test
    void bindFromTheEnvironment() {
        environment(Map.of(
                        "OMNIPAXOS_PID", "2",
                        "OMNIPAXOS_PEERS_1", "http://127.0.0.1:8081",
                        "OMNIPAXOS_ELECTION_TICK_TIMEOUT", "20"))
                .run(context -> {
                    assertThat(settings(context).configuration().nodes()).containsExactly(1L, 2L);
                    assertThat(settings(context).electionTicks()).isEqualTo(20);
                });
    }

    @Test
    void ignoreTheEntryOfThisNode() {
        threeNodes.withPropertyValues("omnipaxos.peers.1=http://10.0.0.1:8081").run(context -> {
            assertThat(settings(context).configuration().nodes()).containsExactly(1L, 2L, 3L);
            assertThat(context.getBean(DerivedSettings.class).peers()).containsOnlyKeys(2L, 3L);
        });
    }

    @Test
    void passOverVariablesThatKubernetesSetsForAServiceOfThatName() {
        environment(Map.of(
                        "OMNIPAXOS_PEERS_PORT", "tcp://10.0.0.1:80",
                        "OMNIPAXOS_PEERS_PORT_80_TCP_ADDR", "10.0.0.1",
                        "OMNIPAXOS_PEERS_SERVICE_HOST", "10.0.0.1",
                        "OMNIPAXOS_PID", "2",
                        "OMNIPAXOS_PEERS_1", "http://127.0.0.1:8081"))
                .run(context -> assertThat(
                                context.getBean(OmniPaxosConfig.class).peers())
                        .containsOnlyKeys("1"));
    }

    @Test
    void passOverVariablesThatKubernetesSetsForAServiceOfEachPeer() {
        environment(Map.of(
                        "OMNIPAXOS_PEERS_2_SERVICE_HOST", "10.0.0.2",
                        "OMNIPAXOS_PEERS_2_SERVICE_PORT", "80",
                        "OMNIPAXOS_PEERS_2_SERVICE_PORT_HTTP", "80",
                        "OMNIPAXOS_PEERS_2_PORT", "tcp://10.0.0.2:80",
                        "OMNIPAXOS_PEERS_2_PORT_80_TCP", "tcp://10.0.0.2:80",
                        "OMNIPAXOS_PEERS_2_PORT_80_TCP_PROTO", "tcp"))
                .run(context -> assertThat(
                                context.getBean(OmniPaxosConfig.class).peers())
                        .isEmpty());
    }

    @Test
    void readPidsWithLeadingZeros() {
        environment(Map.of(
                        "OMNIPAXOS_PID", "01",
                        "OMNIPAXOS_PEERS_01", "http://127.0.0.1:8081",
                        "OMNIPAXOS_PEERS_02", "http://127.0.0.1:8082",
                        "OMNIPAXOS_PEERS_010", "http://127.0.0.1:8090"))
                .run(context -> {
                    assertThat(settings(context).configuration().nodes()).containsExactly(1L, 2L, 10L);
                    assertThat(context.getBean(DerivedSettings.class).peers()).containsOnlyKeys(2L, 10L);
                });
    }

    /** Passed over, each of these would leave the node alone, and all nodes would lead. */
    @ParameterizedTest
    @CsvSource({
        "OMNIPAXOS_PEERS_NODE1, peers.node1",
        "OMNIPAXOS_PEERS_PORT, peers.port",
        "OMNIPAXOS_PEERS_1_URL, peers[1.url]",
        "OMNIPAXOS_PEERS_0, peers.0",
        "OMNIPAXOS_PEERS_2_3, peers[2.3]",
        "omnipaxos_peers_b, peers.b"
    })
    void refuseVariablesThatNameAPeerByNoPid(String variable, String field) {
        environment(Map.of(variable, "http://127.0.0.1:8082"))
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos." + field, "must be named by the pid of the peer"));
    }

    @Test
    void refuseAPeerWithTwoUrls() {
        threeNodes
                .withPropertyValues("omnipaxos.peers.02=http://127.0.0.1:9082")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos.peers.02", "is the same pid as omnipaxos.peers.2"));
    }

    /** The binder would read each of them as 23. */
    @ParameterizedTest
    @ValueSource(strings = {"2,3", "2-3", "2 3", "-23", "+23", "2_3"})
    void refusePidsThatTheBinderWouldChange(String key) {
        contextRunner
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource(
                                "file", Map.of("omnipaxos.peers." + key, "http://127.0.0.1:8082"))))
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("omnipaxos.peers." + key + " does not name a peer"));
    }

    @Test
    void refuseUnknownNames() {
        contextRunner
                .withPropertyValues("omnipaxos.election-tick-timeot=20")
                .run(context -> assertThat(analysis(context).getDescription()).contains("election-tick-timeot"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1%", "0.01", " 1 % "})
    void acceptDriftAsFractionOrPercentage(String drift) {
        contextRunner
                .withPropertyValues("omnipaxos.lease.max-clock-drift=" + drift)
                .run(context -> assertThat(settings(context).maxClockDrift()).isEqualTo(0.01));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        pid=0                                     | pid                         | write 1 or more
        pid=0                                     | pid                         | omnipaxos.pid-from-hostname
        peers.x=http://127.0.0.1:1                | peers.x                     | named by the pid of the peer
        peers.0=http://127.0.0.1:1                | peers.0                     | named by the pid of the peer
        peers.2=node-2:8080                       | peers.2                     | absolute http or https URL
        peers.2=ftp://127.0.0.1                   | peers.2                     | absolute http or https URL
        peers.2=http://u:p@127.0.0.1              | peers.2                     | without user, query or fragment
        peers.2=http://127.0.0.1/?a=b             | peers.2                     | without user, query or fragment
        peers.2=http://127.0.0.1:99999            | peers.2                     | must have a port from 1 to 65535
        peers.2=http://127.0.0.1:0                | peers.2                     | must have a port from 1 to 65535
        peers.2=http://10.0.0.2 :80               | peers.2                     | is not a URL
        peers.2=http://10.0.0.2:8080              | transport.shared-secret      | the peer at http://10.0.0.2:8080
        peers.2=http://no-such-host.invalid       | transport.shared-secret      | is not on the loopback interface
        transport.shared-secret-previous=a        | transport                   | without shared-secret
        cluster-id=My Cluster                     | cluster-id                   | a-z, 0-9 and -
        configuration-id=0                        | configuration-id             | write 1 for a new cluster
        tick-interval=0ms                         | tick-interval                | at least 1ms
        election-tick-timeout=0                   | election-tick-timeout         | must be positive
        election-tick-timeout=4                   | election-tick-timeout         | write at least 5 ticks
        resend-message-tick-timeout=0             | resend-message-tick-timeout    | must be positive
        flexible-quorum.read-quorum-size=4        | flexible-quorum.read-quorum-size  | from 2 to the number of nodes, 3
        flexible-quorum.write-quorum-size=1       | flexible-quorum.write-quorum-size | from 2 to the number of nodes, 3
        flexible-quorum.write-quorum-size=3       | flexible-quorum.write-quorum-size | at most the read quorum, 2
        lease.duration=0s                         | lease.duration              | must be positive
        lease.duration=600ms                      | lease.duration              | longer than the election timeout of 500ms
        lease.duration=200ms                      | lease.duration              | write at least 5 ticks
        lease.max-clock-drift=a lot               | lease.max-clock-drift         | write 0.1 or 10%
        lease.max-clock-drift=100%                | lease.max-clock-drift         | write 0.1 or 10%
        lease.max-clock-drift=-0.1                | lease.max-clock-drift         | write 0.1 or 10%
        lease.max-clock-drift=40%                 | election-tick-timeout         | lower omnipaxos.lease.max-clock-drift
        transport.path=messages                   | transport.path              | begin with /
        transport.path=/                          | transport.path              | begin with /
        transport.connect-timeout=0s              | transport.connect-timeout    | at least 1ms
        transport.connect-timeout=999us           | transport.connect-timeout    | at least 1ms
        transport.request-timeout=0s              | transport.request-timeout    | at least 1ms
        transport.request-timeout=999us           | transport.request-timeout    | at least 1ms
        transport.max-message-size=1B             | transport.max-message-size    | at least 4KB
        transport.max-message-size=2GB            | transport.max-message-size    | less than 2GB
        storage.snapshot-after-entries=0          | storage.snapshot-after-entries | must be positive
        storage.snapshot-after-size=0B            | storage.snapshot-after-size   | must be positive
        routing.response-timeout=0s               | routing.response-timeout     | at least 1ms
        routing.response-timeout=999us            | routing.response-timeout     | at least 1ms
        routing.max-connections=0                 | routing.max-connections      | must be positive
        transport.port=70000                      | transport.port              | from 1 to 65535
        advertised-url=node-1                     | advertised-url               | absolute http or https URL
        handover.drain-timeout=-1s                | handover.drain-timeout       | must not be negative
        handover.failback-delay=30                | handover.failback-delay      | between 1s and 7d
        handover.failback-delay=8d                | handover.failback-delay      | between 1s and 7d
        callback.revoke-timeout=-1s               | callback.revoke-timeout      | must not be negative
        health.leaderless-after=0s                | health.leaderless-after      | at least 1ms
        health.leaderless-after=999us             | health.leaderless-after      | at least 1ms
        map.max-key-size=0B                       | map.max-key-size              | must be positive
        map.max-key-size=1MB                      | map.max-key-size              | at most 128KB
        map.max-value-size=0B                     | map.max-value-size            | must be positive
        map.max-value-size=129KB                  | map.max-value-size            | an eighth of omnipaxos.transport.max-message-size
        map.max-entries=0                         | map.max-entries              | must be positive
        map.max-size=0B                           | map.max-size                 | must be positive
        map.max-total-size=0B                     | map.max-total-size           | must be positive
        """)
    void refuse(String property, String field, String advice) {
        threeNodes
                .withPropertyValues("omnipaxos." + property)
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos." + field)
                        .contains(advice));
    }

    @Test
    void refuseFailbackWithAnElectionWithoutPriorities() {
        threeNodes
                .withPropertyValues("omnipaxos.handover.failback-delay=1m", "omnipaxos.election=raft")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("failback-delay", "only the ballot election"));
    }

    @Test
    void acceptTimeoutsOfAMillisecond() {
        threeNodes
                .withPropertyValues(
                        "omnipaxos.transport.connect-timeout=1ms", "omnipaxos.transport.request-timeout=1ms")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void refuseNegativePids() {
        threeNodes
                .withPropertyValues("omnipaxos.peers.-3=http://127.0.0.1:1")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("omnipaxos.peers.-3 does not name a peer"));
    }

    @Test
    void refusePeersWithoutAPid() {
        contextRunner
                .withPropertyValues("omnipaxos.peers.2=http://127.0.0.1:8082")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos.pid", "is missing, but there are peers"));
    }

    @Test
    void acceptANodeThatJoins() {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.pid=4",
                        "omnipaxos.join=http://127.0.0.1:8081/app",
                        "omnipaxos.peers.4=http://127.0.0.1:8084",
                        "omnipaxos.configuration-id=7",
                        "omnipaxos.flexible-quorum.read-quorum-size=3")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    DerivedSettings derived = context.getBean(DerivedSettings.class);
                    PropertiesConnectionDetails details = new PropertiesConnectionDetails(derived);
                    assertThat(details.join()).isEqualTo(URI.create("http://127.0.0.1:8081/app"));
                    assertThat(settings(context).configuration().nodes()).containsExactly(4L);
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        join=node-1:8081          | join                   | absolute http or https URL
        join=http://10.0.0.1:8081 | transport.shared-secret | the peer at http://10.0.0.1:8081
        """)
    void refuseToJoin(String property, String field, String advice) {
        contextRunner
                .withPropertyValues("omnipaxos.pid=4", "omnipaxos." + property)
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos." + field)
                        .contains(advice));
    }

    @Test
    void refuseToJoinBesidePeers() {
        threeNodes
                .withPropertyValues("omnipaxos.join=http://127.0.0.1:8081")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains(
                                "Property: omnipaxos.join",
                                "cannot be combined with omnipaxos.peers",
                                "omnipaxos.join alone"));
    }

    @Test
    void refuseToJoinWithoutAPid() {
        contextRunner
                .withPropertyValues("omnipaxos.join=http://127.0.0.1:8081")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos.pid", "this node joins a cluster"));
    }

    @Test
    void refuseUrlsThatAreTooLongForMessages() {
        threeNodes
                .withPropertyValues("omnipaxos.peers.2=http://127.0.0.1/" + "x".repeat(200))
                .run(context ->
                        assertThat(analysis(context).getDescription()).contains("must be at most 200 characters"));
    }

    /** The size that is at fault is the one that was not written. */
    @Test
    void refuseAWriteQuorumThatMajoritiesNeedNotMeet() {
        threeNodes
                .withPropertyValues(
                        "omnipaxos.peers.4=http://127.0.0.1:8084",
                        "omnipaxos.peers.5=http://127.0.0.1:8085",
                        "omnipaxos.flexible-quorum.write-quorum-size=2")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("write at least 4 in omnipaxos.flexible-quorum.read-quorum-size"));
    }

    @Test
    void refuseQuorumsThatDoNotMeet() {
        threeNodes
                .withPropertyValues(
                        "omnipaxos.peers.4=http://127.0.0.1:8084",
                        "omnipaxos.flexible-quorum.read-quorum-size=2",
                        "omnipaxos.flexible-quorum.write-quorum-size=2")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains(
                                "write at least 3 in omnipaxos.flexible-quorum.read-quorum-size",
                                "remove omnipaxos.flexible-quorum"));
    }

    @Test
    void describeAMembershipWithoutThisNodeOnlyWithReconfigureFromPeers() {
        ApplicationContextRunner unlisted = contextRunner.withPropertyValues(
                "omnipaxos.pid=4",
                "omnipaxos.peers.1=http://127.0.0.1:8081",
                "omnipaxos.peers.2=http://127.0.0.1:8082",
                "omnipaxos.peers.3=http://127.0.0.1:8083");

        unlisted.run(
                context -> assertThat(settings(context).configuration().nodes()).containsExactly(1L, 2L, 3L, 4L));
        unlisted.withPropertyValues(
                        "omnipaxos.reconfigure-from-peers=true",
                        "omnipaxos.flexible-quorum.read-quorum-size=2",
                        "omnipaxos.flexible-quorum.write-quorum-size=2")
                .run(context ->
                        assertThat(settings(context).configuration().nodes()).containsExactly(1L, 2L, 3L));
    }

    /** As a test cluster does it: the peers are not among the properties. */
    @Test
    void takeTheNumberOfNodesFromWhoeverNamesThePeers() {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.flexible-quorum.read-quorum-size=4", "omnipaxos.flexible-quorum.write-quorum-size=2")
                .run(context -> {
                    DerivedSettings derived = context.getBean(DerivedSettings.class);

                    assertThat(derived.nodeSettings(Set.of(2L, 3L, 4L, 5L), false)
                                    .configuration()
                                    .quorums())
                            .isEqualTo(new Quorums(5, 4, 2));
                    assertThatExceptionOfType(OmniPaxosStartupException.class)
                            .isThrownBy(() -> derived.nodeSettings(Set.of(), false))
                            .withMessage("omnipaxos.flexible-quorum.read-quorum-size must be from 1 to the number of"
                                    + " nodes, 1");
                });
    }

    @Test
    void refuseAPidBesideTheOneOfTheHostName() {
        contextRunner
                .withPropertyValues("omnipaxos.pid=1", "omnipaxos.pid-from-hostname=true")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos.pid", "remove one of the two"));
    }

    @Test
    void reportAllFaultsAtOnce() {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.peers.2=http://10.0.0.2:8082",
                        "omnipaxos.cluster-id=?",
                        "omnipaxos.resend-message-tick-timeout=0",
                        "omnipaxos.lease.duration=1h",
                        "omnipaxos.transport.path=/a/",
                        "omnipaxos.storage.directory=$HOME/node")
                .run(context -> {
                    FailureAnalysis analysis = analysis(context);
                    assertThat(analysis.getDescription())
                            .contains(
                                    "Property: omnipaxos.pid",
                                    "Property: omnipaxos.cluster-id",
                                    "Value: \"?\"",
                                    "Property: omnipaxos.resend-message-tick-timeout",
                                    "Property: omnipaxos.lease.duration",
                                    "Property: omnipaxos.transport.path",
                                    "Property: omnipaxos.transport.shared-secret",
                                    "Property: omnipaxos.storage.directory");
                    assertThat(analysis.getAction()).isNotBlank();
                });
    }

    @Test
    void acceptPeersElsewhereWithASecretThatTheyDoNotPrint() {
        threeNodes
                .withPropertyValues(
                        "omnipaxos.peers.2=http://10.0.0.2:8082",
                        "omnipaxos.transport.shared-secret=hush, this is a secret of 32 letters",
                        "omnipaxos.transport.shared-secret-previous=hush hush")
                .run(context -> assertThat(context.getBean(OmniPaxosConfig.class))
                        .asString()
                        .doesNotContain("hush"));
    }

    @Test
    void refuseTheSameSecretTwiceWithoutPrintingIt() {
        threeNodes
                .withPropertyValues(
                        "omnipaxos.transport.shared-secret=hush, this is a secret of 32 letters",
                        "omnipaxos.transport.shared-secret-previous=hush, this is a secret of 32 letters")
                .run(context -> assertThat(analysis(context).getDescription())
                        .contains("Property: omnipaxos.transport", "the same secret in shared-secret and")
                        .doesNotContain("hush"));
    }

    @Test
    void acceptPeersElsewhereWithHttpsAndAnSslBundleAlone() {
        contextRunner
                .withPropertyValues(
                        "omnipaxos.pid=1",
                        "omnipaxos.peers.2=https://10.0.0.2:8082",
                        "omnipaxos.transport.ssl_bundle=peers")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void areNotLookedAtWhereTheNodeIsSwitchedOff() {
        contextRunner
                .withPropertyValues("omnipaxos.enabled=false", "omnipaxos.peers.2=http://10.0.0.2:8082")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @CsvSource({"app-0,1", "my-app-12,13"})
    void takeThePidFromAPodName(String hostName, long pid) {
        assertThat(PodName.pid(hostName)).hasValue(pid);
    }

    @ParameterizedTest
    @ValueSource(strings = {"app", "app0", "app-", "app-x1", ""})
    void takeNoPidFromOtherNames(String hostName) {
        assertThat(PodName.pid(hostName)).isEmpty();
    }

    private static NodeSettings settings(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        DerivedSettings derived = context.getBean(DerivedSettings.class);
        return derived.nodeSettings(
                derived.peers().keySet(), derived.properties().join() != null);
    }

    private ApplicationContextRunner environment(Map<String, Object> variables) {
        return contextRunner.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .replace(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                        new SystemEnvironmentPropertySource(
                                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables)));
    }

    /** What a person would see. */
    static FailureAnalysis analysis(ApplicationContextAssertProvider<?, ?> context) {
        assertThat(context).hasFailed();
        return SpringFactoriesLoader.forDefaultResourceLocation()
                .load(FailureAnalyzer.class, SpringFactoriesLoader.ArgumentResolver.none(), (type, name, failure) -> {})
                .stream()
                .map(analyzer -> analyzer.analyze(context.getStartupFailure()))
                .filter(java.util.Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new AssertionError("nothing to show for", context.getStartupFailure()));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(OmniPaxosConfig.class)
    static class PropertiesConfiguration {

        @Bean
        static ForeignPeerVariables foreignPeerVariables() {
            return new ForeignPeerVariables();
        }

        @Bean
        static BoundValues boundValues(Environment environment) {
            return new BoundValues(environment);
        }

        @Bean
        DerivedSettings derivedSettings(OmniPaxosConfig properties) {
            return new DerivedSettings(properties, "host");
        }
    }
}
