package io.omnipaxos.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Month;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/** Aligns Jackson 2 with Jackson 3 where one would silently misread what the other writes. */
final class Jackson3Conventions extends SimpleModule {

    Jackson3Conventions() {
        addDeserializer(Month.class, new Months());
        addSerializer(Month.class, ToStringSerializer.instance);
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.appendAnnotationIntrospector(new PropertyNames());
    }

    /** Jackson 3 writes January as 1, which Jackson 2 takes for the ordinal of February. */
    private static final class Months extends JsonDeserializer<Month> {

        @Override
        public Month deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return parser.isExpectedNumberIntToken() ? Month.of(parser.getIntValue()) : Month.valueOf(parser.getText());
        }
    }

    /** Jackson 2 derives {@code url} from {@code getURL} and {@code email} from {@code getEMail}; Jackson 3 keeps the case. */
    private static final class PropertyNames extends NopAnnotationIntrospector {

        private static final Pattern ACCESSOR = Pattern.compile("(get|is|set)(\\p{Lu}.*)");

        @Override
        public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
            Matcher accessor = ACCESSOR.matcher(member.getName());
            if (!(member instanceof AnnotatedMethod method)
                    || !accessor.matches()
                    || !isAccessor(method, accessor.group(1))) {
                return null;
            }
            String standard = StringUtils.uncapitalizeAsProperty(accessor.group(2));
            List<String> fields = Stream.of(method.getDeclaringClass().getDeclaredFields())
                    .map(Field::getName)
                    .toList();
            String name = fields.contains(standard)
                    ? standard
                    : fields.stream()
                            .filter(standard::equalsIgnoreCase)
                            .filter(PropertyNames::hasEarlyCapital)
                            .findFirst()
                            .orElse(standard);
            return hasEarlyCapital(name) ? name : null;
        }

        private static boolean isAccessor(AnnotatedMethod method, String prefix) {
            return !method.getDeclaringClass().isRecord()
                    && method.getParameterCount() == (prefix.equals("set") ? 1 : 0)
                    && (!prefix.equals("is")
                            || method.getRawType() == boolean.class
                            || method.getRawType() == Boolean.class);
        }

        private static boolean hasEarlyCapital(String name) {
            return name.chars().limit(2).anyMatch(Character::isUpperCase);
        }
    }
}
