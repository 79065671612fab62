package io.omnipaxos.spring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.omnipaxos.spring.state.Jackson2Values.Invoice;
import io.omnipaxos.spring.state.Jackson2Values.Money;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ParameterizedTypeReference;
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
                new SelectingGetter().draft("a"),
                new CachingGetter().words("a"),
                new AddingSetter().add("a"),
                new DerivedFields(90, "1234"),
                new GeneratedId("name"),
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
    void finalCollectionKeepsItsComparator() {
        Ranking ranking = new Ranking();
        ranking.getScores().addAll(List.of(1, 9, 5));
        maps.get("m", Ranking.class).put("k", ranking);

        assertThat(maps.get("m", Ranking.class).get("k").orElseThrow().getScores())
                .containsExactly(9, 5, 1);
    }

    @Test
    void elementsOfASetAreCompleteBeforeTheyAreAdded() {
        ReplicatedMap<Set<Identified>> map = maps.get("m", new ParameterizedTypeReference<Set<Identified>>() {});
        map.put("k", Set.of(new Identified(1), new Identified(2)));

        assertThat(map.get("k").orElseThrow()).hasSize(2).matches(set -> set.contains(new Identified(2)));
    }

    @Test
    void readOnlyPropertyIsDerivedAgain() {
        maps.get("m").put("k", "{\"net\":100,\"gross\":100}");

        assertThat(maps.get("m", Price.class).get("k").orElseThrow().getGross()).isEqualTo(119);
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
        ReplicatedMaps custom = TestMaps.of(machine, mapper);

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

    static class SelectingGetter {

        public List<String> draft = new ArrayList<>();
        public List<String> published = new ArrayList<>();
        public boolean useDraft;

        SelectingGetter draft(String line) {
            draft.add(line);
            useDraft = true;
            return this;
        }

        public List<String> getShown() {
            return useDraft ? draft : published;
        }
    }

    static class CachingGetter {

        public List<String> words = List.of();
        private List<String> cache;

        CachingGetter words(String word) {
            words = List.of(word);
            return this;
        }

        public List<String> getUpper() {
            if (cache == null) {
                cache = words.stream().map(String::toUpperCase).toList();
            }
            return cache;
        }
    }

    static class AddingSetter extends SecondGetter {

        public void setItems(List<String> items) {
            items.forEach(this::add);
        }
    }

    /** The getters return something else than their fields. */
    public static class DerivedFields {

        public final int seconds;
        public final String number;
        private final long duration;
        private final String card;

        public DerivedFields(int seconds, String number) {
            this.seconds = seconds;
            this.number = number;
            this.duration = seconds * 1000L;
            this.card = "card " + number;
        }

        public long getDuration() {
            return duration / 1000;
        }

        public String getCard() {
            return card.replaceAll("\\d", "*");
        }
    }

    public static class GeneratedId {

        public final UUID id = UUID.randomUUID();
        public final String name;

        public GeneratedId(String name) {
            this.name = name;
        }
    }

    public static class Price {

        public final int net;
        private final int gross;

        public Price(int net) {
            this.net = net;
            this.gross = net * 119 / 100;
        }

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public int getGross() {
            return gross;
        }
    }

    static class Ranking {

        private final Set<Integer> scores = new TreeSet<>(Comparator.reverseOrder());

        public Set<Integer> getScores() {
            return scores;
        }
    }

    static final class Identified {

        public final int id;

        private Identified() {
            this(0);
        }

        private Identified(int id) {
            this.id = id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Identified that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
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
