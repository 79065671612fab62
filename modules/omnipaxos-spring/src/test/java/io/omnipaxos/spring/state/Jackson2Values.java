package io.omnipaxos.spring.state;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.math.BigDecimal;
import java.net.URI;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** The values in {@code recorded/0.10.0/jackson-2}, by their keys. The files cannot be recorded again, so do not change them. */
final class Jackson2Values {

    private Jackson2Values() {}

    static Map<String, Object> all() {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("instant", Instant.parse("2026-01-02T03:04:05.123456789Z"));
        values.put("duration", Duration.ofMillis(1500));
        values.put("period", Period.ofDays(3));
        values.put("local-date", LocalDate.of(2026, 1, 2));
        values.put("local-time", LocalTime.of(3, 4, 5, 6));
        values.put("local-date-time", LocalDateTime.of(2026, 1, 2, 3, 4));
        values.put("offset-date-time", OffsetDateTime.parse("2026-01-02T03:04:05Z"));
        values.put("zoned-date-time", ZonedDateTime.parse("2026-01-02T03:04:05Z"));
        values.put("zone", ZoneId.of("Europe/Oslo"));
        values.put("january", Month.JANUARY);
        values.put("december", Month.DECEMBER);
        values.put("month-day", MonthDay.of(1, 2));
        values.put("day-of-week", DayOfWeek.MONDAY);
        values.put("year", Year.of(2026));
        values.put("year-month", YearMonth.of(2026, 1));
        values.put("date", new Date(1234));
        values.put("timestamp", new Timestamp(1234));
        values.put("uuid", new UUID(1, 2));
        values.put("decimal", new BigDecimal("1.10"));
        values.put("currency", Currency.getInstance("EUR"));
        values.put("locale", Locale.GERMANY);
        values.put("uri", URI.create("urn:a"));
        values.put("enum", State.OPEN);
        values.put(
                "record",
                new Order(
                        State.OPEN,
                        Map.of(State.OPEN, 1L << 60),
                        Map.of(Month.MAY, 1L),
                        true,
                        "größe",
                        new byte[] {-1},
                        Optional.of(LocalDate.of(2026, 1, 2)),
                        new Card("4242")));
        values.put("capitals", Contact.example());
        values.put("constructor", new Money(250, "EUR"));
        values.put("final-fields", new Invoice(7, State.OPEN, new Money(250, "EUR"), List.of("first", "second")));
        values.put("without-setters", Basket.example());
        return values;
    }

    /** Jackson 2 writes the name, and Jackson 3 this text. */
    enum State {
        OPEN;

        @Override
        public String toString() {
            return "Still open";
        }
    }

    record Order(
            State state,
            Map<State, Long> counts,
            Map<Month, Long> byMonth,
            boolean isPaid,
            String eMail,
            byte[] bytes,
            Optional<LocalDate> due,
            Payment payment) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
    interface Payment {}

    record Card(String number) implements Payment {}

    /** The two versions derive different property names from these accessors. */
    static final class Contact {

        private String url;
        private String eMail;
        private boolean ok;

        static Contact example() {
            Contact contact = new Contact();
            contact.setURL("u");
            contact.setEMail("e");
            contact.setOK(true);
            return contact;
        }

        public String getURL() {
            return url;
        }

        public void setURL(String value) {
            url = value;
        }

        public String getEMail() {
            return eMail;
        }

        public void setEMail(String value) {
            eMail = value;
        }

        public boolean isOK() {
            return ok;
        }

        public void setOK(boolean value) {
            ok = value;
        }
    }

    public static final class Money {

        private final long cents;
        private final String currency;

        public Money(long cents, String currency) {
            this.cents = cents;
            this.currency = currency;
        }

        public long getCents() {
            return cents;
        }

        public String getCurrency() {
            return currency;
        }
    }

    /** Jackson uses the constructor without parameters, and must then set the final fields. */
    static final class Invoice {

        private final long number;
        private final State state;
        private final Money total;
        private final List<String> lines = new ArrayList<>();

        private Invoice() {
            this(0, null, null, List.of());
        }

        private Invoice(long number, State state, Money total, List<String> lines) {
            this.number = number;
            this.state = state;
            this.total = total;
            this.lines.addAll(lines);
        }

        public long getNumber() {
            return number;
        }

        public State getState() {
            return state;
        }

        public Money getTotal() {
            return total;
        }

        public List<String> getLines() {
            return List.copyOf(lines);
        }
    }

    /** No field has the name of a property, so only the getters give access. */
    static final class Basket {

        private final List<Money> priceList = new ArrayList<>();
        private final Set<String> tagSet = new TreeSet<>();
        private final Map<String, State> stateMap = new HashMap<>();

        static Basket example() {
            Basket basket = new Basket();
            basket.priceList.addAll(List.of(new Money(1, "EUR"), new Money(1, "EUR")));
            basket.tagSet.add("gift");
            basket.stateMap.put("delivery", State.OPEN);
            return basket;
        }

        public List<Money> getPrices() {
            return priceList;
        }

        public Set<String> getTags() {
            return tagSet;
        }

        public Map<String, State> getStates() {
            return stateMap;
        }
    }
}
