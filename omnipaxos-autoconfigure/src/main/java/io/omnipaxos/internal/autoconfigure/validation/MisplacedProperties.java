package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds and reports known properties that Spring Boot ignores because of their prefix or separators.
 *
 * <p>Most cause only a warning, because the application may read them itself. Startup fails if {@code mode=database},
 * {@code peers}, {@code cluster-size} or {@code join} is nested below {@code spring}, {@code server}, {@code management}, {@code logging} or
 * {@code omnipaxos}, and the node would run alone without {@code omnipaxos.single-node=true}. A property is not
 * reported if a placeholder uses it, if the correct property has the same value, or if it is one of Spring Boot's own.
 */
public final class MisplacedProperties {

    private static final Logger LOG = LoggerFactory.getLogger(MisplacedProperties.class);

    /** Properties of Spring Boot that contain the name of a logger, meter or actuator component. */
    private static final Pattern OF_SPRING_BOOT = Pattern.compile(
            "(logging\\.(level|group)|info|management\\.(metrics|observations|opentelemetry|endpoint\\.health))\\..*"
                    + "|management\\.(endpoint|health|info)\\.omnipaxos\\.enabled");

    /** Kubernetes sets variables such as {@code ORDERS_OMNIPAXOS_PEERS_PORT} for each service. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile("omnipaxos\\.peers\\.\\d*\\D.*=.*|.*=(tcp|udp|sctp)://.*");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:${}]+)");

    private final List<MisplacedProperty> found;

    /** Searches the environment for the components of a properties record. */
    public MisplacedProperties(Environment environment, Class<? extends Record> properties) {
        List<Setting> settings = settings(environment, new KnownProperties(properties));
        Set<String> referenced = new HashSet<>();
        settings.forEach(setting -> setting.placeholders().forEach(referenced::add));
        Set<String> seen = new HashSet<>();
        this.found = settings.stream()
                .filter(setting -> !setting.isBound() && !setting.isServiceLink() && !setting.isCopy())
                .filter(setting -> !referenced.contains(setting.key()) && seen.add(setting.key()))
                .flatMap(setting -> withoutEffect(setting, environment).stream())
                .toList();
    }

    /** Logs the names only, because a value may be a secret. */
    public void warn() {
        found.forEach(property -> LOG.warn("{}", property.description()));
    }

    /** Checks a node that has no peers and is not confirmed as a single node. */
    public Optional<StartupFault> singleNodeFault() {
        return formingCluster()
                .filter(MisplacedProperty::hasReservedPrefix)
                .findFirst()
                .map(MisplacedProperty::singleNodeFault);
    }

    /** Warns for such a node if it has no {@link #singleNodeFault()}. */
    public void warnAboutSingleNode() {
        formingCluster()
                .findFirst()
                .ifPresent(property -> LOG.warn(
                        "SINGLE-NODE CLUSTER: {}. Without it EVERY replica leads and runs leader-only work (split brain)."
                                + " Correct the name, or confirm a single instance with omnipaxos.single-node=true",
                        property.description()));
    }

    private Stream<MisplacedProperty> formingCluster() {
        return found.stream().filter(MisplacedProperty::formsCluster);
    }

    /** Returns nothing if the correct name has the same value, for example because the application has copied it. */
    private static Optional<MisplacedProperty> withoutEffect(Setting setting, Environment environment) {
        String name = setting.match().name();
        String value = resolve(setting.value(), environment).strip();
        String effective =
                PropertyBinder.of(environment).bind(name, String.class).orElse(null);
        if (value.equalsIgnoreCase(effective)) {
            return Optional.empty();
        }
        boolean formsCluster = effective == null && formsCluster(name, value);
        return Optional.of(
                new MisplacedProperty(setting.written(), setting.match().prefix(), name, formsCluster));
    }

    /** Returns an empty text if a placeholder has no value. */
    private static String resolve(String value, Environment environment) {
        try {
            return environment.resolveRequiredPlaceholders(value);
        } catch (IllegalArgumentException unresolvable) {
            return "";
        }
    }

    private static boolean formsCluster(String name, String value) {
        return name.equals("omnipaxos.mode")
                ? value.equalsIgnoreCase("database")
                : name.matches("omnipaxos\\.(join|cluster-size|peer.*)") && !value.isEmpty();
    }

    /** Returns the settings that end with a known name, in order of precedence. */
    private static List<Setting> settings(Environment environment, KnownProperties known) {
        List<Setting> settings = new ArrayList<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> properties) {
                for (String written : properties.getPropertyNames()) {
                    known.recognize(written)
                            .filter(match -> !OF_SPRING_BOOT
                                    .matcher(match.prefix() + match.name())
                                    .matches())
                            .ifPresent(match -> settings.add(new Setting(
                                    source, written, Objects.toString(properties.getProperty(written), ""), match)));
                }
            }
        }
        return settings;
    }

    /** An entry of a property source, with its unresolved value. */
    private record Setting(
            ConfigurationPropertySource source, String written, String value, KnownProperties.Match match) {

        String key() {
            return KnownProperties.lettersAndDigits(written);
        }

        Stream<String> placeholders() {
            return PLACEHOLDER.matcher(value).results().map(found -> KnownProperties.lettersAndDigits(found.group(1)));
        }

        /** Whether Spring Boot finds it under the correct name, by relaxed binding or with an environment prefix. */
        boolean isBound() {
            ConfigurationProperty property =
                    source.getConfigurationProperty(ConfigurationPropertyName.of(match.name()));
            return property != null && value.equals(property.getValue().toString());
        }

        boolean isServiceLink() {
            return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
                    && SERVICE_LINK.matcher(match.name() + "=" + value).matches();
        }

        /** Whether it takes its value from the correct name. */
        boolean isCopy() {
            return placeholders().anyMatch(KnownProperties.lettersAndDigits(match.name())::equals);
        }
    }
}
