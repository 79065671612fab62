package io.omnipaxos.internal.autoconfigure.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;

class SpringBootVersionCheckTests {

    @ParameterizedTest
    @ValueSource(strings = {"2.7.18", "3.5.16", "4.0.10", "5.0.0-M1"})
    void namesTheSupportedVersions(String version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> SpringBootVersionCheck.check(version))
                .withMessageContainingAll("4.1 or a later 4.x", version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.1.0", "4.10.0", "4.3.0-SNAPSHOT"})
    void acceptsSupportedVersions(String version) {
        assertThatNoException().isThrownBy(() -> SpringBootVersionCheck.check(version));
    }

    @Test
    void runsInEveryApplication() {
        assertThat(new SpringApplication().getInitializers()).hasAtLeastOneElementOfType(SpringBootVersionCheck.class);
    }
}
