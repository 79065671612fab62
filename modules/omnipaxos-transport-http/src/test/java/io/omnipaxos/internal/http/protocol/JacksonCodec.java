package io.omnipaxos.internal.http.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import io.omnipaxos.cluster.ClusterConfiguration;
import io.omnipaxos.cluster.ClusterIdentity;
import io.omnipaxos.internal.protocol.directory.NodeProfile;
import io.omnipaxos.log.LogEntry;
import io.omnipaxos.message.LearningMessage.Fetch;
import io.omnipaxos.message.LearningMessage.Handshake;
import io.omnipaxos.message.LeaseMessage.LeaderHeartbeat;
import io.omnipaxos.message.Message;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.dataformat.cbor.CBORMapper;

/** How the first release reads and writes what nodes say to each other: by Jackson, from the records themselves. */
final class JacksonCodec {

    private final CBORMapper mapper = mapper();

    byte[] encode(Object value) {
        return mapper.writerFor(value instanceof Message ? Message.class : value.getClass())
                .writeValueAsBytes(value);
    }

    Message message(byte[] bytes) {
        return mapper.readValue(bytes, Message.class);
    }

    WireBatch batch(byte[] bytes) {
        return mapper.readValue(bytes, WireBatch.class);
    }

    WireAnswer answer(byte[] bytes) {
        return mapper.readValue(bytes, WireAnswer.class);
    }

    record WireBatch(String cluster, long from, long to, String boot, List<WireMessage> messages) {}

    record WireMessage(long configuration, byte[] body) {}

    record WireAnswer(String cluster, long from, ClusterConfiguration configuration) {}

    private static CBORMapper mapper() {
        CBORMapper.Builder builder = CBORMapper.builder()
                .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .changeDefaultNullHandling(
                        nulls -> nulls.withValueNulls(Nulls.FAIL).withContentNulls(Nulls.FAIL))
                .addMixIn(Message.class, Named.class)
                .addMixIn(LogEntry.class, Named.class)
                .addMixIn(Handshake.class, OptionalIdentity.class)
                .addMixIn(LeaderHeartbeat.class, OptionalDraining.class)
                .addMixIn(NodeProfile.class, OptionalLastChoice.class)
                .addMixIn(Fetch.class, WithoutStorage.class);
        for (Class<?> primitive : List.of(long.class, int.class, boolean.class)) {
            builder.withConfigOverride(
                    primitive, override -> override.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.SET)));
        }
        for (Class<?> sealed : List.of(Message.class, LogEntry.class)) {
            RandomMessages.kindsOf(sealed)
                    .forEach(kind -> builder.registerSubtypes(new NamedType(kind, wireName(kind))));
        }
        return builder.build();
    }

    static String wireName(Class<?> kind) {
        String name = kind.getSimpleName();
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    interface Named {}

    interface OptionalIdentity {
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @JsonSetter(nulls = Nulls.SET)
        @Nullable
        ClusterIdentity identity();
    }

    interface OptionalDraining {
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean draining();
    }

    interface OptionalLastChoice {
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean lastChoice();
    }

    interface WithoutStorage {
        @JsonSetter(nulls = Nulls.SET)
        @Nullable
        UUID storage();
    }
}
