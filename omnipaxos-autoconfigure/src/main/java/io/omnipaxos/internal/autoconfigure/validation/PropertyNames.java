package io.omnipaxos.internal.autoconfigure.validation;

import io.omnipaxos.internal.autoconfigure.members.PeerPatternProperties;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyMatches;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.Conventions;

/** Names of properties as people write them: {@code omnipaxos.transport.shared-secret}. */
public final class PropertyNames {

    public static final String PREFIX = "omnipaxos";

    /** A key that needs no brackets. */
    private static final String INDEX = "\\[([A-Za-z0-9-]+)]";

    private PropertyNames() {}

    /** The name of a field that a check rejected, as in {@code peers[2]} and {@code transport.sharedSecret}. */
    public static String ofField(String field) {
        return PREFIX + "." + DataObjectPropertyName.toDashedForm(field).replaceAll(INDEX, ".$1");
    }

    /** Keys of peers are numbers, which the binder puts into brackets. */
    public static String ofName(ConfigurationPropertyName name) {
        return name.toString().replaceAll(INDEX, ".$1");
    }

    public static boolean isSecret(String name) {
        return name.contains("secret");
    }

    /** What can be written in place of the last element of a name: its group and the names in it, all if there is no such group. */
    public static String choice(Class<? extends Record> root, ConfigurationPropertyName unknown) {
        Class<?> group = root;
        String name = PREFIX;
        for (int index = 1; index < unknown.getNumberOfElements() - 1; index++) {
            Class<?> inner = group(group, unknown.getElement(index, Form.DASHED));
            if (inner == null) {
                break;
            }
            group = inner;
            name += "." + unknown.getElement(index, Form.DASHED);
        }
        String pattern = group == root ? ", " + String.join(", ", names(PeerPatternProperties.class)) : "";
        return "below " + name + " there are " + String.join(", ", names(group)) + pattern;
    }

    /** Returns the name that differs from an unknown one by at most two letters in each element. */
    public static Optional<String> corrected(Class<? extends Record> root, ConfigurationPropertyName unknown) {
        List<Class<?>> groups = List.of(root, PeerPatternProperties.class);
        String name = PREFIX;
        for (int index = 1; index < unknown.getNumberOfElements(); index++) {
            String element = Conventions.attributeNameToPropertyName(
                    unknown.getElement(index, Form.ORIGINAL).replace('_', '-'));
            Optional<String> match = groups.isEmpty() ? Optional.of(element) : closest(element, groups);
            if (match.isEmpty()) {
                return match;
            }
            name += "." + match.get();
            Class<?> inner = groups.isEmpty() ? null : group(groups.getFirst(), match.get());
            groups = inner == null ? List.of() : List.of(inner);
        }
        return ConfigurationPropertyName.adapt(name, '.').equals(unknown) ? Optional.empty() : Optional.of(name);
    }

    private static Optional<String> closest(String element, List<Class<?>> groups) {
        return Stream.of(0, 1, 2)
                .flatMap(distance -> groups.stream()
                        .flatMap(group -> Stream.of(PropertyMatches.forField(element, group, distance)
                                        .getPossibleMatches())
                                .map(DataObjectPropertyName::toDashedForm)
                                .filter(names(group)::contains)))
                .findFirst();
    }

    public static List<String> names(Class<?> group) {
        return Arrays.stream(group.getRecordComponents())
                .map(component -> DataObjectPropertyName.toDashedForm(component.getName()))
                .toList();
    }

    private static @Nullable Class<?> group(Class<?> outer, String name) {
        return Arrays.stream(outer.getRecordComponents())
                .filter(component ->
                        DataObjectPropertyName.toDashedForm(component.getName()).equals(name))
                .map(RecordComponent::getType)
                .filter(Class::isRecord)
                .findFirst()
                .orElse(null);
    }
}
