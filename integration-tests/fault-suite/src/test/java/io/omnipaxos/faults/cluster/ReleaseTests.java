package io.omnipaxos.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.fixtures.Repository;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class ReleaseTests {

    @ParameterizedTest
    @ValueSource(strings = {"io/omnipaxos/node/OmniPaxosNode.class", "io/omnipaxos/spring/LeaderOnly.class"})
    void recordedJarsReplaceTheCurrentClasses(String file) throws IOException {
        Release release = Release.recorded(Repository.release("0.4.0"));

        try (URLClassLoader loader = new URLClassLoader(release.urls(), null)) {
            assertThat(Collections.list(loader.getResources(file)))
                    .map(URL::toString)
                    .singleElement()
                    .asString()
                    .contains("/released/0.4.0/");
        }
    }
}
