package io.omnipaxos.internal.operations.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsInAnyOrder;
import static org.hamcrest.Matchers.containsString;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.jsonPath;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.micrometer.core.instrument.MeterRegistry;
import io.omnipaxos.internal.coordination.Coordinator;
import io.omnipaxos.internal.operations.overview.StuckLocks;
import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.http.MediaType;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.ResultActions;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@SpringBootTest(
        properties = {
            "omnipaxos.pid=1",
            "omnipaxos.node-name=app-1",
            "omnipaxos.storage.type=memory",
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.omnipaxos.access=unrestricted",
            "spring.jackson.default-property-inclusion=non_null",
            "spring.jackson.property-naming-strategy=SNAKE_CASE"
        })
@AutoConfigureMockMvc
@DirtiesContext
class LockEndpointTests {

    private static final String LOCKS = "/actuator/omnipaxos/locks";
    private static final String FAR = "2200-01-01T00:00:00Z";

    @Autowired
    private MockMvc mvc;

    @Autowired
    private FencedLocks locks;

    @Autowired
    private MeterRegistry meters;

    @Test
    void listsAndReleasesAnyKeyInPages() throws Exception {
        List<String> keys = List.of("p/%2F", "p/%2F \n", "p/%2F,+&=", "p/%2Fключ", "p/%2F😀");
        List<FencedLock> held = keys.stream().map(this::lock).toList();
        lock("p/other").close();

        List<JsonNode> listed = new ArrayList<>();
        String next = "";
        while (next != null) {
            JsonNode page = json(mvc.perform(
                    get(LOCKS).param("prefix", "p/%2F").param("limit", "2").param("after", next)));
            assertThat(page.get("locks").size()).isBetween(1, 2);
            page.get("locks").forEach(listed::add);
            next = page.get("next").stringValue(null);
        }

        assertThat(listed).map(lock -> lock.get("key").stringValue()).isEqualTo(keys);
        for (JsonNode lock : listed) {
            assertThat(lock.propertyNames())
                    .containsExactly(
                            "key", "state", "node", "nodeName", "token", "since", "age", "keepUntil", "waiters");
            assertThat(lock.get("state").stringValue()).isEqualTo("HELD");
            release(Map.of("action", "release-lock", "key", lock.get("key"), "token", lock.get("token")))
                    .andExpect(status().isOk())
                    .andExpect(jsonPath("$.message").value(containsString("node 1 (app-1) no longer holds")));
        }
        assertThat(held).noneMatch(FencedLock::isHeld);
    }

    @Test
    void showsAnOldLockThatRefusesCallersInTheOverviewAndTheMeter() throws Exception {
        FencedLock blocking = locks.tryLock("blocking").orElseThrow();
        FencedLock other = locks.tryLock("other").orElseThrow();
        assertThat(stuckSeconds()).isZero();

        assertThat(locks.tryLock("blocking")).isEmpty();
        assertThat(locks.acquire("other", Duration.ZERO).join()).isEmpty();

        mvc.perform(get("/actuator/omnipaxos/overview"))
                .andExpect(jsonPath("$.problems[?(@.kind == 'LOCK_STUCK')].lock")
                        .value(containsInAnyOrder("blocking", "other")));
        assertThat(stuckSeconds()).isPositive();
        blocking.close();
        other.close();
        assertThat(stuckSeconds()).isZero();
    }

    private double stuckSeconds() {
        return meters.get("omnipaxos.locks.stuck").tag("reason", "held").gauge().value();
    }

    @Test
    void freesAKeptKeyOnlyWithItsToken() throws Exception {
        FencedLock lock = lock("kept");
        lock.close();
        mvc.perform(get(LOCKS).param("prefix", "kept"))
                .andExpect(jsonPath("$.locks[0].state").value("KEPT"))
                .andExpect(jsonPath("$.locks[0].keepUntil").value(FAR));
        Map<String, Object> release = Map.of("action", "release-lock", "key", "kept", "token", lock.fencingToken());

        release(Map.of("action", "release-lock", "key", "kept", "token", 1))
                .andExpect(status().isConflict())
                .andExpect(jsonPath("$.outcome").value("REFUSED"));
        release(release).andExpect(status().isOk());
        release(release).andExpect(status().isNotFound());

        mvc.perform(get("/actuator/omnipaxos"))
                .andExpect(jsonPath("$.events[-1].kind").value("LOCK_RELEASE"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'action':'release-lock'}",
                "{'action':'release-lock','key':''}",
                "{'action':'release-lock','key':'k','token':''}",
                "{'action':'release-lock','key':'k','token':0}",
                "{'action':'release-lock','key':'k','tokn':7}",
                "{'action':'resign','key':'k'}",
                "{'action':'resign','token':7}"
            })
    void refusesAnInvalidAction(String body) throws Exception {
        act(body.replace('\'', '"'))
                .andExpect(status().isBadRequest())
                .andExpect(jsonPath("$.outcome").value("REFUSED"));
    }

    @ParameterizedTest
    @CsvSource({"limit, 0", "limit, 1001", "limit, ten", "after, order/42", "after, abcd"})
    void refusesAnInvalidPage(String name, String value) throws Exception {
        mvc.perform(get(LOCKS).param(name, value))
                .andExpect(status().isBadRequest())
                .andExpect(jsonPath("$.message").value(containsString(name)));
    }

    private FencedLock lock(String key) {
        return locks.acquire(key, Duration.ofMinutes(1), Instant.parse(FAR))
                .join()
                .orElseThrow();
    }

    private ResultActions release(Map<String, Object> fields) throws Exception {
        return act(JsonMapper.shared().writeValueAsString(fields));
    }

    private ResultActions act(String body) throws Exception {
        return mvc.perform(post("/actuator/omnipaxos")
                .contentType(MediaType.APPLICATION_JSON)
                .content(body));
    }

    private static JsonNode json(ResultActions response) {
        return JsonMapper.shared().readTree(response.andReturn().getResponse().getContentAsByteArray());
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        /** Makes every lock an hour old. */
        @Bean
        @Primary
        StuckLocks stuckLocks(Coordinator coordinator) {
            return new StuckLocks(coordinator, List.of(), Clock.offset(Clock.systemUTC(), Duration.ofHours(1)));
        }
    }
}
