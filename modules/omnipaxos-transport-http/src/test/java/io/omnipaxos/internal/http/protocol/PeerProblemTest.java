package io.omnipaxos.internal.http.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerProblemTest {

    @Test
    void writesExtensionsAfterTheStandardMembers() {
        byte[] json = PeerProblem.of(503, "Größe \"1\"", null).toJson(Map.of("leader", Map.of("pid", 2L)));

        assertThat(json).asString(StandardCharsets.UTF_8).isEqualTo("""
                {"type":"about:blank","title":"Größe \\"1\\"","status":503,"detail":null,"leader":{"pid":2}}""");
    }

    @Test
    void readsTheTopLevelDetailAsOneLine() {
        assertThat(detailOf("{\"a\":{\"detail\":\"x\"},\"detail\":\"ä\\nb\"}")).isEqualTo("ä b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "<html>", "[\"detail\",\"x\"]", "{\"detail\":1}", "{\"detail\":\"cut", "{\"a\":[", "null"})
    void findsNoDetailInOtherBodies(String body) {
        assertThat(detailOf(body)).isNull();
    }

    private static String detailOf(String body) {
        return PeerProblem.detailOf(body.getBytes(StandardCharsets.UTF_8));
    }
}
