package io.omnipaxos.spring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.spring.state.Jackson2Values.Invoice;
import io.omnipaxos.spring.state.Jackson2Values.Money;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** A map returns the value that was put, also if its class has final fields, or getters without setters. */
class JsonValueTests {

    private final MapStateMachine machine = new MapStateMachine();
    private final ReplicatedMaps maps = TestMaps.of(machine);

    static Stream<Object> values() {
        return Stream.of(
                Jackson2Values.all().get("final-fields"),
                Jackson2Values.Basket.example(),
                new SecondGetter().add("a"),
                new SecondGetterOfRecord(List.of(new Money(1, "EUR"))),
                new ReadOnlyView().add("a"),
                new CollectionBesideConstructor("name").add("a"),
                new GetterThatNeedsAField().named("a,b"),
                new FinalFieldThatIsNoValue().named("a"));
    }

    @ParameterizedTest
    @MethodSource("values")
    @SuppressWarnings("unchecked")
    <V> void valueIsReadAsItWasPut(V value) {
        ReplicatedMap<V> map = maps.get("m", (Class<V>) value.getClass());

        map.put("k", value);

        assertThat(map.get("k").orElseThrow()).usingRecursiveComparison().isEqualTo(value);
    }

    @Test
    void sharedCollectionIsNotChanged() {
        maps.get("m").put("k", "{\"currencies\":[\"DEM\"]}");

        assertThat(maps.get("m", SharedCollection.class).get("k").orElseThrow().getCurrencies())
                .containsExactly("EUR");
    }

    @Test
    void unknownConstantInAFinalFieldIsRejected() {
        maps.get("m").put("k", "{\"number\":7,\"state\":\"CLOSED\"}");

        assertThatExceptionOfType(UndecodableValueException.class)
                .isThrownBy(() -> maps.get("m", Invoice.class).get("k"))
                .withMessageContaining("CLOSED");
    }

    @Test
    void settingsOfTheApplicationsMapperApply() {
        JsonMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
                .build();
        ReplicatedMaps custom = new ReplicatedMaps(
                new FakeLog(machine), machine, Duration.ofSeconds(30), mapper, TestMaps.LIMITS, new ManualThreads());

        custom.get("m", SecondGetter.class).put("k", new SecondGetter().add("a"));

        assertThat(custom.get("m").get("k").orElseThrow()).contains("\"Items\":[\"a\"]");
        assertThat(custom.get("m", SecondGetter.class).get("k").orElseThrow().getItems())
                .containsExactly("a");
    }

    /** The properties are written in alphabetical order, so one other getter precedes the field, and one follows it. */
    static class SecondGetter {

        private final List<String> items = new ArrayList<>();

        SecondGetter add(String item) {
            items.add(item);
            return this;
        }

        public List<String> getAll() {
            return items;
        }

        public List<String> getItems() {
            return items;
        }

        public List<String> getLines() {
            return items;
        }
    }

    record SecondGetterOfRecord(List<Money> prices) {

        public List<Money> getAll() {
            return prices;
        }
    }

    static class ReadOnlyView {

        private final List<String> items = new ArrayList<>();

        ReadOnlyView add(String item) {
            items.add(item);
            return this;
        }

        public List<String> getAll() {
            return Collections.unmodifiableList(items);
        }

        public List<String> getItems() {
            return items;
        }
    }

    public static class CollectionBesideConstructor {

        private final String name;
        private final List<String> itemList = new ArrayList<>();

        public CollectionBesideConstructor(String name) {
            this.name = name;
        }

        CollectionBesideConstructor add(String item) {
            itemList.add(item);
            return this;
        }

        public String getName() {
            return name;
        }

        public List<String> getItems() {
            return itemList;
        }
    }

    static class GetterThatNeedsAField {

        public String name;

        GetterThatNeedsAField named(String value) {
            name = value;
            return this;
        }

        public List<String> getAliases() {
            return List.of(name.split(",", -1));
        }
    }

    static class FinalFieldThatIsNoValue {

        private final Clock clock = Clock.systemUTC();
        public String name;

        FinalFieldThatIsNoValue named(String value) {
            name = value;
            return this;
        }

        public Clock getClock() {
            return clock;
        }
    }

    static class SharedCollection {

        private static final List<String> CURRENCIES = new ArrayList<>(List.of("EUR"));

        public List<String> getCurrencies() {
            return CURRENCIES;
        }
    }
}
