package io.omnipaxos.spring.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.omnipaxos.transport.Transport;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReleasedNamesTests {

    /** An inherited default method would silently do nothing. */
    @Test
    void theTransportDelegatesEveryMethod() {
        assertThat(HttpTransport.class)
                .hasDeclaredMethods(Stream.of(Transport.class.getMethods())
                        .map(Method::getName)
                        .toArray(String[]::new));
    }

    @Test
    void settingsAreValidatedWhenTheyAreCreated() {
        Duration second = Duration.ofSeconds(1);

        assertThatIllegalArgumentException().isThrownBy(() -> PeerSecurity.sharedSecret(" "));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new HttpTransportSettings(
                        "a", 1, "no-slash", second, second, second, 65_536, PeerSecurity.NONE, true));
    }
}
