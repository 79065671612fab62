package io.omnipaxos.transactions;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Transient;
import java.io.Serializable;
import java.sql.Blob;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;

/** The entities of {@link LoadedObjectsTests}. */
final class Shop {

    private Shop() {}

    @Entity(name = "customer")
    @FilterDef(name = "unpaid", defaultCondition = "not paid")
    static class Customer {

        @Id
        int id;

        @OneToMany(mappedBy = "customer")
        @Filter(name = "unpaid")
        @OrderBy("amount")
        List<Invoice> invoices = new ArrayList<>();

        @ManyToMany
        Set<Label> labels = new HashSet<>();

        @ElementCollection(fetch = FetchType.EAGER)
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "label")
    static class Label {

        @Id
        int id;

        String name;

        @Override
        public boolean equals(Object other) {
            return other instanceof Label that && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    @Entity(name = "invoice")
    static class Invoice {

        @Id
        int id;

        int amount;
        boolean paid;

        @ManyToOne(fetch = FetchType.LAZY)
        Customer customer;
    }

    @Entity(name = "wallet")
    static class Wallet {

        @Id
        int id;

        @Embedded
        Money balance;

        @Embedded
        Credit credit;

        OffsetDateTime opened;

        @ElementCollection
        List<Instant> history = new ArrayList<>();

        @ElementCollection
        List<Money> coins = new ArrayList<>();
    }

    @Embeddable
    record Credit(Integer credit) {}

    @Embeddable
    static class Money {

        int cents;
    }

    @Entity(name = "meter")
    static class Meter {

        static int loads;

        @Id
        int id;

        String stored;
        String unit;

        @Transient
        int reading;

        @PostLoad
        void decode() {
            loads++;
            reading = Integer.parseInt(stored);
            unit = unit == null ? "kWh" : unit;
        }
    }

    /** An interceptor decodes its text. */
    @Entity(name = "secret")
    static class Secret {

        @Id
        int id;

        String text;
    }

    @Entity(name = "article")
    static class Article {

        @Id
        int id;

        @Lob
        String body;

        @Lob
        Blob picture;
    }

    record SeatId(int line, int place) implements Serializable {}

    @Entity(name = "seat")
    @IdClass(SeatId.class)
    static class Seat {

        @Id
        int line;

        @Id
        int place;

        int price;
    }

    /** Has no table. */
    @Entity(name = "total")
    static class Total {

        @Id
        int id;

        int amount;
    }
}
