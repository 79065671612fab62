package io.omnipaxos.internal.autoconfigure.members;

import io.omnipaxos.http.Certificates;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the advice about peer URLs whose scheme does not fit the port. */
@Tag("long")
class TlsAdviceTests extends AdviceScenarios {

    private static final String BUNDLE = "transport.ssl-bundle=peers ";
    private static final String HTTPS = "pid=# peers.1=https:@1 peers.2=https:@2 peers.3=https:@3 ";

    @BeforeEach
    void defineBundle(@TempDir Path directory) {
        Certificates certificates = new Certificates(directory);
        Path trust = certificates.trust("peers", "node");
        String bundle = "spring.ssl.bundle.jks.peers.";
        machines.forEach(machine -> machine.set(
                        bundle + "keystore.location", certificates.key("node").toUri())
                .set(bundle + "keystore.password", Certificates.PASSWORD)
                .set(bundle + "truststore.location", trust.toUri())
                .set(bundle + "truststore.password", Certificates.PASSWORD));
    }

    @ParameterizedTest
    @ValueSource(strings = {BUNDLE + HTTPS, "-transport.ssl-bundle " + SECRET})
    void bundleIsAddedToPlainUrls(String fix) {
        createCluster(MEMBER, 1, 2, 3);

        cause(
                3,
                BUNDLE,
                "Write https:// in the URLs of peers",
                "replace the bundle with omnipaxos.transport.shared-secret on all nodes");
        start(fix, 3, 2, 1);

        assertOneCluster();
    }

    @Test
    void memberLacksTheBundle() {
        createCluster(HTTPS + BUNDLE + SECRET, 1, 2);

        cause(3, HTTPS + SECRET, "TLS failed", "set omnipaxos.transport.ssl-bundle to a bundle");
        app(3).start(BUNDLE);

        assertOneCluster();
    }

    @Test
    void memberHasPlainUrls() {
        createCluster(HTTPS + BUNDLE + SECRET, 1, 2);

        cause(3, MEMBER + SECRET, "that port requires TLS; write https://", "set omnipaxos.transport.ssl-bundle");
        app(3).start(HTTPS + BUNDLE);

        assertOneCluster();
    }
}
