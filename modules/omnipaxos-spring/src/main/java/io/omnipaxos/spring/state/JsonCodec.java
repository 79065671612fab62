package io.omnipaxos.spring.state;

import java.lang.reflect.Type;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.json.JsonMapper;

/** Values as JSON. It also reads the values that earlier releases stored with Jackson 2. */
final class JsonCodec<V> implements ValueCodec<V> {

    private final ObjectWriter writer;
    private final ObjectReader reader;
    private final ObjectReader completeReader;

    /** @param completeMapper the same mapper with {@link PropertiesWithoutSetters} */
    JsonCodec(JsonMapper mapper, JsonMapper completeMapper, Type type) {
        this.writer = mapper.writerFor(mapper.constructType(type));
        this.reader = reader(mapper, type);
        this.completeReader = reader(completeMapper, type);
    }

    /** During a rolling update, a value may lack properties or have additional ones. */
    private static ObjectReader reader(JsonMapper mapper, Type type) {
        return mapper.readerFor(mapper.constructType(type))
                .without(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
    }

    @Override
    public byte[] encode(V value) {
        return writer.writeValueAsBytes(value);
    }

    @Override
    public V decode(byte[] bytes) {
        try {
            return read(completeReader, bytes);
        } catch (InvalidFormatException invalidData) {
            throw invalidData;
        } catch (JacksonException _) {
            // A property without a setter is not meant to be read, such as one whose type cannot be created.
            return read(reader, bytes);
        }
    }

    /** Jackson 2 stored the name of an enum constant, and Jackson 3 stores the result of {@code toString()}. */
    private V read(ObjectReader preferred, byte[] bytes) {
        try {
            return preferred.readValue(bytes);
        } catch (JacksonException failure) {
            try {
                return preferred.without(EnumFeature.READ_ENUMS_USING_TO_STRING).readValue(bytes);
            } catch (JacksonException _) {
                throw failure;
            }
        }
    }
}
