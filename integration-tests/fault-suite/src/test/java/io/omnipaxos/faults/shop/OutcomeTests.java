package io.omnipaxos.faults.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.faults.outbox.Damage;
import io.omnipaxos.faults.shop.ShopJob.Guard;
import io.omnipaxos.faults.shop.ShopJob.Work;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeTests {

    @ParameterizedTest
    @CsvSource({
        // fault, measured milliseconds, job, lost and twice without a name, the same with one, violation
        "pause:600ms, 610, MAIL, 0, 0, 0, 0,",
        "pause:600ms, 610, MAIL, 0, 18, 0, 0, did worse",
        "pause:2s, 2010, CLOSING, 28, 0, 0, 0, did worse",
        "pause:2s, 2900, CLOSING, 28, 0, 0, 0,",
        "pause:3s, 3010, MAIL, 0, 18, 0, 0, did worse",
        "pause:5s, 15000, MAIL, 0, 18, 0, 0,",
        "pause:20s, 20010, MAIL, 0, 18, 0, 0, did worse",
        "pause:20s, 20010, MAIL, 0, 18, 0, 17,",
        "pause:1s, 1010, CLOSING, 28, 0, 28, 0, should have survived",
        "pause:5s, 5010, INVOICES, 0, 28, 0, 28, twice or in part",
        "outage:5s, 5010, CLOSING, 48, 0, 0, 0, did worse",
        "empty-disk, 1, REPORT, 9, 0, 9, 0, should have survived",
        "failback, 1, REPORT, 9, 0, 9, 0, should have survived",
        "follower-stall:2s, 2010, REPORT, 9, 0, 9, 0, should have survived",
        "follower-stall:6s, 6010, REPORT, 9, 0, 0, 0,",
        "kill, 9000, CLOSING, 28, 0, 28, 0,",
        "kill, 9000, CLOSING, 20, 0, 28, 0, twice or in part"
    })
    void judgesTheDamageByTheFault(
            String fault,
            long measured,
            Work work,
            long lost,
            long twice,
            long namedLost,
            long namedTwice,
            String violation) {
        Map<ShopJob, Damage> damage = noDamage();
        damage.put(new ShopJob(work, Guard.UNNAMED), new Damage(lost, twice));
        damage.put(new ShopJob(work, Guard.NAMED), new Damage(namedLost, namedTwice));

        List<String> found = new Outcome(
                        Incident.parse(fault), Duration.ofMillis(measured), damage, Map.of(), List.of())
                .violations();

        if (violation == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found).isNotEmpty().allMatch(message -> message.contains(violation));
        }
    }

    @ParameterizedTest
    @CsvSource({"pause:13s, 1", "follower-stall:3s, 1", "follower-stall:4s, 0"})
    void bystanderMayLoseItsLockOnlyWithoutAQuorum(String fault, int violations) {
        Incident incident = Incident.parse(fault);
        Outcome.Loss loss = new Outcome.Loss("node2.1", Activity.LOCK, Duration.ofSeconds(3));

        Outcome outcome = new Outcome(incident, incident.length(), noDamage(), Map.of(), List.of(loss));

        assertThat(outcome.violations()).hasSize(violations);
    }

    @Test
    void onlyANewKindOfDamageIsWorseThanTheControl() {
        ShopJob job = new ShopJob(Work.MAIL, Guard.NAMED);
        Outcome control = killWith(job, new Damage(0, 17));

        assertThat(killWith(job, new Damage(0, 18)).worseThan(control)).isEmpty();
        assertThat(killWith(job, new Damage(1, 0)).worseThan(control)).containsExactly(job);
    }

    private static Outcome killWith(ShopJob job, Damage found) {
        Map<ShopJob, Damage> damage = noDamage();
        damage.put(job, found);
        return new Outcome(Incident.parse("kill"), Duration.ZERO, damage, Map.of(), List.of());
    }

    private static Map<ShopJob, Damage> noDamage() {
        Map<ShopJob, Damage> damage = new HashMap<>();
        ShopJob.ALL.forEach(job -> damage.put(job, Damage.NONE));
        return damage;
    }
}
