package io.omnipaxos.internal.spring.binding;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Recognizes the environment variables that Kubernetes sets in every pod for each service. Those of a service called
 * {@code omnipaxos-peers} look like peers, as {@code OMNIPAXOS_PEERS_PORT=tcp://10.0.0.1:80} does.
 */
final class ServiceLinks {

    private static final Pattern WITH_URL = Pattern.compile(".*_port(_\\d+_(tcp|udp|sctp))?");
    private static final Pattern URL = Pattern.compile("(tcp|udp|sctp)://.*");
    private static final Pattern WITH_PART_OF_URL =
            Pattern.compile(".*_(service_host|service_port(_.+)?|port_\\d+_(tcp|udp|sctp)_(proto|port|addr))");

    private ServiceLinks() {}

    /** Whether the source is the environment and has the property from Kubernetes, judged by name and value. */
    static boolean contain(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        if (!(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)) {
            return false;
        }
        ConfigurationProperty property = source.getConfigurationProperty(name);
        return property != null && isServiceLink(variable(name), String.valueOf(property.getValue()));
    }

    private static boolean isServiceLink(String variable, String value) {
        return URL.matcher(value).matches()
                ? WITH_URL.matcher(variable).matches()
                : !value.contains("://") && WITH_PART_OF_URL.matcher(variable).matches();
    }

    private static String variable(ConfigurationPropertyName name) {
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(index -> name.getElement(index, Form.ORIGINAL).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining("_"));
    }
}
