package io.omnipaxos.internal.json;

import java.lang.reflect.Type;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** JSON with Jackson 3. */
record Jackson3Json(JsonMapper mapper) implements Json {

    @Override
    public <V> Mapping<V> mapping(Type type) {
        JavaType javaType = mapper.constructType(type);
        // During a rolling update, a value may lack properties or have additional ones.
        ObjectReader reader = mapper.readerFor(javaType)
                .without(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
        // Jackson 2 writes the name of an enum constant, Jackson 3 the result of toString().
        ObjectReader ofJackson2 = reader.without(EnumFeature.READ_ENUMS_USING_TO_STRING);
        return new Mapping<V>(
                mapper.writerFor(javaType)::writeValueAsBytes,
                Mappers.either(reader::readValue, ofJackson2::readValue));
    }
}
