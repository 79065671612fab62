package io.omnipaxos.internal.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.lang.reflect.Type;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.ThrowingFunction;

/** JSON with Jackson 2, in a form that Jackson 3 reads after an upgrade to Spring Boot 4. */
final class Jackson2Json implements Json {

    private static final String USUAL_NAME = "objectMapper";

    private final ObjectMapper mapper;

    /** Uses a copy of the mapper, which itself stays unchanged. */
    Jackson2Json(ObjectMapper original) {
        mapper = new Copy(original).registerModule(new Jackson3Conventions());
    }

    static Json withDefaults() {
        return new Jackson2Json(new ObjectMapper()
                .findAndRegisterModules()
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(
                        SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                        SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS));
    }

    /** Chooses the mapper as for an injection point named {@code objectMapper}. */
    static Json ofApplication(BeanFactory beans) {
        ObjectMapper mapper = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
        if (mapper == null && beans.containsBean(USUAL_NAME) && beans.isTypeMatch(USUAL_NAME, ObjectMapper.class)) {
            mapper = beans.getBean(USUAL_NAME, ObjectMapper.class);
        }
        return mapper != null && "JSON".equals(mapper.getFactory().getFormatName())
                ? new Jackson2Json(mapper)
                : Json.plain();
    }

    @Override
    public <V> Mapping<V> mapping(Type type) {
        JavaType javaType = mapper.constructType(type);
        ObjectReader reader = mapper.readerFor(javaType)
                .withoutFeatures(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
        ObjectReader ofJackson3 = reader.with(DeserializationFeature.READ_ENUMS_USING_TO_STRING);
        return new Mapping<V>(
                ThrowingFunction.of(mapper.writerFor(javaType)::writeValueAsBytes),
                Mappers.either(
                        ThrowingFunction.<byte[], V>of(reader::readValue),
                        ThrowingFunction.<byte[], V>of(ofJackson3::readValue)));
    }

    /** {@link ObjectMapper#copy()} rejects subclasses that do not override it. */
    private static final class Copy extends ObjectMapper {

        Copy(ObjectMapper original) {
            super(original);
        }
    }
}
