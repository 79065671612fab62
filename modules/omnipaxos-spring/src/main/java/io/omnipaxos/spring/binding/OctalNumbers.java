package io.omnipaxos.spring.binding;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.io.Resource;

/**
 * Finds numbers that YAML has read as octal: of hosts that are numbered 008, 009 and 010 the last would be node 8. Only the
 * file itself still tells.
 */
final class OctalNumbers {

    private static final Pattern VALUE = Pattern.compile("^(0[0-7]+)(?![\\w.:]).*");
    private static final Pattern KEY = Pattern.compile("(?:^|.*[\\s{,])(0[0-7]+)\\s*:\\s*$");

    private OctalNumbers() {}

    /**
     * Looks at a value and at the name before it.
     *
     * @param property where the value is from, null if that is not known
     * @throws IllegalArgumentException if one of the two was written with a zero before it and means another number
     */
    static void check(@Nullable ConfigurationProperty property, Object value) {
        TextResourceOrigin origin = property == null ? null : yaml(property.getOrigin());
        TextResourceOrigin.Location location = origin == null ? null : origin.getLocation();
        String key = property == null ? "" : property.getName().getLastElement(Form.ORIGINAL);
        if (origin == null || location == null || !(value instanceof Number || PropertyText.isPid(key))) {
            return;
        }
        String line = line(origin, location.getLine());
        int column = Math.min(location.getColumn(), line.length());
        if (value instanceof Number number) {
            refuseOctal(VALUE.matcher(line.substring(column)), number.toString());
        } else {
            refuseOctal(KEY.matcher(line.substring(0, column)), key);
        }
    }

    private static void refuseOctal(Matcher written, String read) {
        if (written.matches() && Long.parseLong(written.group(1)) != Long.parseLong(read)) {
            String digits = written.group(1);
            throw new IllegalArgumentException("is written as " + digits + ", which YAML reads as the octal number "
                    + read + "; write " + Long.parseLong(digits) + ", or " + read + " if that is meant");
        }
    }

    private static @Nullable TextResourceOrigin yaml(@Nullable Origin origin) {
        Origin inner = origin instanceof PropertySourceOrigin wrapped ? wrapped.getOrigin() : origin;
        if (!(inner instanceof TextResourceOrigin text) || text.getResource() == null) {
            return null;
        }
        String name = String.valueOf(text.getResource().getFilename());
        return name.endsWith(".yml") || name.endsWith(".yaml") ? text : null;
    }

    /** Empty if it cannot be read any more. */
    private static String line(TextResourceOrigin origin, int number) {
        Resource file = origin.getResource();
        if (file == null) {
            return "";
        }
        try (InputStream content = file.getInputStream()) {
            List<String> lines = new String(content.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return number < lines.size() ? lines.get(number) : "";
        } catch (IOException gone) {
            return "";
        }
    }
}
