package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.internal.support.timing.Timings;
import io.omnipaxos.lease.LeaseTerms;
import io.omnipaxos.node.NodeSettings;
import io.omnipaxos.spring.Share;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.validation.Validator;

/** The order that {@link Timings} states holds for all properties that startup accepts. */
class TimingOrderTests {

    @ParameterizedTest
    @CsvSource({
        "tick-interval,    50ms,  2500, 3600,  5500,  5000",
        "tick-interval,    200ms, 10000, 14400, 22000, 18400",
        "session.duration, 30s,   2500, 3600,  30000, 5000",
        "session.duration, 3s,    1704, 1704,  3000,  5000",
        "session.duration, 1s,    0,    0,     1000,  5000",
        "lease.duration,   500ms, 0,    0,     3000,  5000"
    })
    void documentedValues(String property, String value, long extended, long grace, long session, long call) {
        DerivedSettings settings = bind(Map.of(property, value));
        NodeSettings node = node(settings);
        Timings timings = settings.timings(node);

        assertThat(millis(timings.extendedLease())).isEqualTo(extended);
        assertThat(millis(timings.grace())).isEqualTo(grace);
        assertThat(millis(timings.session())).isEqualTo(session);
        assertThat(node.appendTimeout()).isEqualTo(Duration.ofMillis(call));
    }

    /** With this drift, 15 ticks leave exactly the time that the heartbeats need. */
    @ParameterizedTest
    @CsvSource({"50ms, 5", "50ms, 15", "359ms, 15"})
    void aLeaseThatIsTooShortIsRefusedWithAdviceThatWorks(String tick, String ticks) {
        Map<String, String> properties = new LinkedHashMap<>(
                Map.of("tick-interval", tick, "election-tick-timeout", ticks, "lease.max-clock-drift", "20%"));

        assertThatExceptionOfType(BindException.class)
                .isThrownBy(() -> bind(properties))
                .withStackTraceContaining("write at least 16 ticks");

        properties.put("election-tick-timeout", "16");
        assertThat(node(bind(properties)).electionTicks()).isEqualTo(16);
    }

    @Test
    void aLeaseAtTheLimitIsAcceptedIfItsHeartbeatIsRoundedDownToWholeTicks() {
        Map<String, String> properties =
                Map.of("tick-interval", "80ms", "lease.duration", "575ms", "lease.max-clock-drift", "15%");

        assertThat(node(bind(properties)).heartbeatTicks()).isEqualTo(1);
    }

    @Test
    @Tag("share")
    @Tag("seeded")
    void acceptedPropertiesKeepTheOrder() {
        AtomicInteger extended = new AtomicInteger();

        Share.forEachSeed(3000, seed -> {
            try {
                extended.addAndGet(check(bind(draw(new SplittableRandom(seed)))) ? 1 : 0);
            } catch (BindException refusedAtStartup) {
                // Such a node does not run.
            }
        });

        assertThat(extended).hasPositiveValue();
    }

    /** Returns whether the lease can be extended. */
    private static boolean check(DerivedSettings settings) {
        NodeSettings node = node(settings);
        Timings timings = settings.timings(node);
        long timeout = node.electionTimeout().toNanos();
        long held = new LeaseTerms(timings.session(), node.maxClockDrift()).heldNanos();
        long oldestRenewal = timings.renewAfter() + timings.sessionTick();
        Duration configured = settings.properties().session().duration();

        assertThat(timings.sessionTick()).isPositive().isLessThanOrEqualTo(timings.renewAfter());
        assertThat(oldestRenewal).isLessThan(held);
        if (configured != null) {
            assertThat(timings.session()).isEqualTo(configured.toNanos());
        }
        if (timings.extendedLease() == 0) {
            assertThat(timings.graceAfter(5 * timeout)).isZero();
            assertThat(configured != null || settings.properties().lease().duration() != null)
                    .as("only a configured session or lease prevents the extension")
                    .isTrue();
            return false;
        }
        assertThat(timings.extendedLease())
                .isGreaterThan(node.leaseDuration().toNanos())
                .isLessThanOrEqualTo(
                        DerivedSettings.maxLease(settings.properties(), node).toNanos());
        assertThat(timings.graceAfter(node.leaseDuration().toNanos())).isZero();
        long wait = timings.graceAfter(timings.extendedLease());
        assertThat(wait).isBetween(timings.extendedLease(), timings.grace());
        assertThat(timings.grace() + timeout + oldestRenewal).isLessThanOrEqualTo(held);
        assertThat(timings.grace() + timeout)
                .isLessThan(node.appendTimeout().toNanos())
                .isLessThan(settings.leaderlessAfter().toNanos());
        if (configured == null) {
            assertThat(wait).as("a pause of six timeouts, and a round").isGreaterThan(7 * timeout);
            assertThat(held - timings.grace()).as("no longer than necessary").isLessThan(timeout * 5 / 2);
        }
        return true;
    }

    private static Map<String, String> draw(SplittableRandom random) {
        Map<String, String> properties = new LinkedHashMap<>();
        long tick = logarithmic(random, 60_000);
        long ticks = 3 + logarithmic(random, 300);
        properties.put("tick-interval", tick + "ms");
        properties.put("election-tick-timeout", String.valueOf(ticks));
        if (random.nextInt(4) == 0) {
            properties.put("lease.duration", (long) (tick * ticks * random.nextDouble(0.2, 1.2)) + "ms");
        }
        if (random.nextBoolean()) {
            properties.put("lease.max-clock-drift", random.nextInt(300) / 10.0 + "%");
        }
        if (random.nextBoolean()) {
            double timeouts = random.nextDouble(0.5, random.nextInt(4) == 0 ? 1000 : 12);
            properties.put("session.duration", (long) (tick * ticks * timeouts) + "ms");
        }
        if (random.nextInt(4) == 0) {
            properties.put("storage.type", "redis");
        }
        return properties;
    }

    private static long logarithmic(SplittableRandom random, long most) {
        return (long) Math.pow((double) most, random.nextDouble());
    }

    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis();
    }

    private static DerivedSettings bind(Map<String, String> properties) {
        MockEnvironment environment = new MockEnvironment();
        properties.forEach((name, value) -> environment.setProperty("omnipaxos." + name, value));
        Validator checks =
                Validator.forInstanceOf(OmniPaxosConfig.class, (bound, errors) -> bound.validate(bound, errors));
        return new DerivedSettings(
                Binder.get(environment)
                        .bind("omnipaxos", Bindable.of(OmniPaxosConfig.class), new ValidationBindHandler(checks))
                        .get(),
                "host");
    }

    private static NodeSettings node(DerivedSettings settings) {
        return settings.nodeSettings(Set.of(2L, 3L), false);
    }
}
