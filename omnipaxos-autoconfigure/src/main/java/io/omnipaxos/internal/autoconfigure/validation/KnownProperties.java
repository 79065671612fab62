package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.internal.autoconfigure.members.PeerPatternProperties;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/** Recognizes the names of the {@code omnipaxos} properties after any prefix, regardless of case and separators. */
public final class KnownProperties {

    /** Splits a name at the last {@code omnipaxos}. */
    private static final Pattern NAME = Pattern.compile("(?i)(.*)omni[-._]?paxos(.+)");

    private static final Pattern SEPARATOR = Pattern.compile("[^a-z0-9]+");

    /** By the letters and digits of the name below {@code omnipaxos}. */
    private final Map<String, Property> properties = new HashMap<>();

    /** Reads the names from the components of a properties record. */
    public KnownProperties(Class<? extends Record> root) {
        addProperties("", root);
        addProperties("", PeerPatternProperties.class);
    }

    /**
     * A recognized name.
     *
     * @param prefix what precedes {@code omnipaxos}, in lower case and with dots as separators; empty or ends with a dot
     * @param name the correct name
     */
    public record Match(String prefix, String name) {}

    private record Property(String name, Class<?> type) {}

    public Optional<Match> recognize(String written) {
        Matcher parts = NAME.matcher(written);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String prefix = SEPARATOR
                .matcher((parts.group(1) + ".").toLowerCase(Locale.ROOT))
                .replaceAll(".");
        return correctName(lettersAndDigits(parts.group(2)))
                .map(name -> new Match(prefix.equals(".") ? "" : prefix, PropertyNames.PREFIX + name));
    }

    /** Returns the form in which two spellings of a name are equal. */
    static String lettersAndDigits(String name) {
        return SEPARATOR.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    private Optional<String> correctName(String written) {
        for (int end = written.length(); end > 0; end--) {
            Property property = properties.get(written.substring(0, end));
            if (property != null) {
                return withKey(property, written.substring(end));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> withKey(Property property, String key) {
        if (key.isEmpty()) {
            return Optional.of(property.name());
        }
        if (property.type() == Map.class) {
            return Optional.of(property.name() + "." + key);
        }
        return property.type() == List.class && key.matches("\\d+")
                ? Optional.of(property.name() + "[" + key + "]")
                : Optional.empty();
    }

    private void addProperties(String path, Class<?> group) {
        for (RecordComponent component : group.getRecordComponents()) {
            String name = path + "." + DataObjectPropertyName.toDashedForm(component.getName());
            if (component.getType().isRecord()) {
                addProperties(name, component.getType());
            } else {
                properties.put(lettersAndDigits(name), new Property(name, component.getType()));
            }
        }
    }
}
