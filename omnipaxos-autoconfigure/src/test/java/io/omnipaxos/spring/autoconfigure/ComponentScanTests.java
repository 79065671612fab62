package io.omnipaxos.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationExcludeFilter;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;

class ComponentScanTests {

    /** As {@code @SpringBootApplication(scanBasePackages = "io")} does: conditions would be asked too early. */
    @Test
    void anApplicationThatScansThesePackagesFindsNothingInThem() {
        AutoConfigurationExcludeFilter autoConfigurations = new AutoConfigurationExcludeFilter();
        autoConfigurations.setBeanClassLoader(getClass().getClassLoader());
        ClassPathScanningCandidateComponentProvider scan = new ClassPathScanningCandidateComponentProvider(true);
        scan.addExcludeFilter(autoConfigurations);

        assertThat(scan.findCandidateComponents("io.omnipaxos"))
                .filteredOn(found ->
                        !String.valueOf(found.getResourceDescription()).matches(".*(test-classes|-tests\\.jar).*"))
                .extracting(BeanDefinition::getBeanClassName)
                .isEmpty();
    }
}
