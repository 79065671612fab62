package io.omnipaxos.internal.autoconfigure.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.core.io.ClassPathResource;

class JavaVersionCheckTests {

    @ParameterizedTest
    @ValueSource(ints = {17, 24})
    void namesTheRequiredVersion(int version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> JavaVersionCheck.check(version))
                .withMessage("OmniPaxos requires Java 25 or later, but this application runs on Java %d.", version);
    }

    @ParameterizedTest
    @ValueSource(ints = {25, 26})
    void acceptsSupportedVersions(int version) {
        assertThatNoException().isThrownBy(() -> JavaVersionCheck.check(version));
    }

    @Test
    void loadsOnEveryJavaThatSpringBootSupports() throws IOException {
        assertThat(classFileVersion(JavaVersionCheck.class)).isEqualTo(classFileVersion(SpringApplication.class));
    }

    @Test
    void isTheFirstInitializerOfTheLibrary() {
        assertThat(new SpringApplication().getInitializers())
                .filteredOn(each -> each.getClass().getName().startsWith("io.omnipaxos."))
                .first()
                .isInstanceOf(JavaVersionCheck.class);
    }

    private static int classFileVersion(Class<?> type) throws IOException {
        byte[] bytes = new ClassPathResource(type.getSimpleName() + ".class", type).getContentAsByteArray();
        return ClassFile.of().parse(bytes).majorVersion();
    }
}
