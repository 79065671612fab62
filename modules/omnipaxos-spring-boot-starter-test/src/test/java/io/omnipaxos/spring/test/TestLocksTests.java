package io.omnipaxos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.omnipaxos.lock.FencedLock;
import io.omnipaxos.lock.FencedLocks;
import io.omnipaxos.lock.LockException;
import io.omnipaxos.node.AppendException;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LockLostException;
import io.omnipaxos.spring.LockTakenException;
import io.omnipaxos.spring.state.ReplicatedMaps;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.http.HttpStatus;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Exclusive methods in a slice. */
@WebMvcTest
@AutoConfigureTestLeadership
@ContextConfiguration(
        classes = {TestLocksTests.Orders.class, TestLocksTests.Polite.class, TestLocksTests.CatchAll.class})
@Timeout(60)
class TestLocksTests {

    @Autowired
    Orders orders;

    @Autowired
    FencedLocks locks;

    @Autowired
    TestLeadership leadership;

    @Autowired
    MockMvcTester mvc;

    @Test
    void anExclusiveMethodSharesItsKeysWithFencedLocks() {
        orders.ship(1, () -> assertThat(locks.tryLock("order-1")).isEmpty());

        try (FencedLock lock = locks.tryLock("order-1").orElseThrow()) {
            assertThatExceptionOfType(LockTakenException.class)
                    .isThrownBy(() -> orders.ship(1, () -> {}))
                    .extracting(LockTakenException::key)
                    .isEqualTo(lock.key());
            orders.ship(2, () -> {});
        }
    }

    @RepeatedTest(2)
    void anotherNodeHoldsALockUntilTheEndOfTheTest() {
        orders.ship(1, () -> {});

        leadership.lockElsewhere("order-1");
        leadership.expireSession();

        assertThatExceptionOfType(LockTakenException.class).isThrownBy(() -> orders.ship(1, () -> {}));
    }

    @Test
    void aWaitingRequestGetsTheLockOfTheOtherNode() {
        leadership.lockElsewhere("order-1");
        var waiting = locks.acquire("order-1", Duration.ofHours(1));
        assertThat(waiting).isNotDone();

        leadership.unlockElsewhere("order-1");

        assertThat(waiting.join())
                .hasValueSatisfying(lock -> assertThat(lock.isHeld()).isTrue());
    }

    @Test
    void oneLockCanBeLost(@Autowired ReplicatedMaps maps) {
        FencedLock other = locks.tryLock("order-2").orElseThrow();

        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.ship(1, () -> {
                    leadership.loseLock("order-1");
                    assertThatExceptionOfType(AppendException.class)
                            .isThrownBy(() -> maps.get("orders").put("1", "shipped"));
                }));

        assertThat(other.isHeld()).isTrue();
    }

    @Test
    void aTestCannotContradictTheStateOfALock() {
        assertThatIllegalStateException().isThrownBy(() -> leadership.loseLock("order-1"));
        assertThatIllegalStateException().isThrownBy(() -> leadership.unlockElsewhere("order-1"));
        orders.ship(1, () -> assertThatIllegalStateException().isThrownBy(() -> leadership.lockElsewhere("order-1")));
    }

    @Test
    void clientsCanTellATakenLockFromAnUnavailableOne() {
        leadership.lockElsewhere("order-1");

        assertThat(mvc.post().uri("/orders/2")).hasStatusOk();
        assertThat(mvc.post().uri("/orders/1"))
                .hasStatus(409)
                .containsHeader("Retry-After")
                .bodyText()
                .doesNotContain("order-1");
        assertThat(mvc.post().uri("/unavailable")).hasStatus(503);
        assertThat(mvc.post().uri("/lost")).hasStatus(500);
        assertThat(mvc.post().uri("/polite")).hasStatus(423);
    }

    @RestController
    static class Orders {

        @Exclusive(key = "'order-' + #id")
        void ship(long id, Runnable work) {
            work.run();
        }

        @Exclusive(key = "'order-' + #id")
        @PostMapping("/orders/{id}")
        void update(@PathVariable long id) {}

        @PostMapping("/unavailable")
        void unavailable() {
            throw new LockException(LockException.Reason.UNAVAILABLE, "no quorum", null);
        }

        @PostMapping("/lost")
        void lost() {
            throw new LockLostException("order-1", "lost");
        }
    }

    @RestController
    static class Polite {

        @Exclusive(key = "'order-1'")
        @PostMapping("/polite")
        void update() {}

        @ExceptionHandler(LockTakenException.class)
        @ResponseStatus(HttpStatus.LOCKED)
        void taken() {}
    }

    @RestControllerAdvice
    static class CatchAll {

        @ExceptionHandler(Exception.class)
        @ResponseStatus(HttpStatus.INTERNAL_SERVER_ERROR)
        void failed() {}
    }
}
