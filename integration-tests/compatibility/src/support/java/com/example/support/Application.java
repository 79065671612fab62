package com.example.support;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Like {@code @SpringBootApplication} without component scanning. All programs share one class path,
 * so each names the Spring Boot modules that it would depend on.
 */
@Retention(RetentionPolicy.RUNTIME)
@SpringBootConfiguration(proxyBeanMethods = false)
@Import(Application.Selector.class)
public @interface Application {

    /** The packages below {@code org.springframework.boot} to auto-configure, in addition to its core and the library. */
    String[] modules() default {"jdbc", "transaction"};

    /** The statements that create the application's tables. */
    String[] schema() default {};

    /** Leaves out the auto-configurations of all other modules. */
    class Selector extends AutoConfigurationImportSelector {

        private static final String BOOT = "org.springframework.boot.";

        @Override
        protected Class<?> getAnnotationClass() {
            return Application.class;
        }

        @Override
        protected Set<String> getExclusions(AnnotationMetadata metadata, AnnotationAttributes attributes) {
            return Set.of();
        }

        @Override
        protected List<String> getCandidateConfigurations(
                AnnotationMetadata metadata, AnnotationAttributes attributes) {
            List<String> modules = new ArrayList<>(List.of(attributes.getStringArray("modules")));
            modules.add("autoconfigure");
            return super.getCandidateConfigurations(metadata, attributes).stream()
                    .filter(name -> !name.startsWith(BOOT)
                            || modules.stream().anyMatch(module -> name.startsWith(BOOT + module + ".")))
                    .toList();
        }
    }
}
