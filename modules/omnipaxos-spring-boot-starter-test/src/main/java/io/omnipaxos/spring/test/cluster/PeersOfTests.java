package io.omnipaxos.spring.test.cluster;

import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The peers that an application names for production count for nothing in a test cluster, but they are checked all the same,
 * and may need variables that tests do not have.
 */
final class PeersOfTests {

    private static final ConfigurationPropertyName PEERS = ConfigurationPropertyName.of("omnipaxos.peers");
    private static final String ANY_URL = "http://127.0.0.1";

    private PeersOfTests() {}

    /** A source that gives each of them a URL that nobody ever asks. */
    static PropertySource<?> insteadOfThoseIn(ConfigurableEnvironment environment) {
        Map<String, Object> peers = new LinkedHashMap<>();
        for (var source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream().filter(PEERS::isParentOf).forEach(name -> peers.put(name.toString(), ANY_URL));
            }
        }
        return new MapPropertySource("omnipaxosPeersOfTests", peers);
    }
}
