package io.omnipaxos.internal.json;

import java.lang.reflect.Type;
import java.util.function.Function;
import org.springframework.boot.SpringBootVersion;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/**
 * Chooses the Jackson version. Jackson 3 is always on the class path, but fails to initialize with the version of
 * jackson-annotations that early releases of Spring Boot 3.5 manage.
 */
final class Mappers {

    private static final boolean BOOT_3 = SpringBootVersion.getVersion().startsWith("3.");

    static final boolean JACKSON_2 = BOOT_3 && isPresent("com.fasterxml.jackson.databind.ObjectMapper");

    private static final SingletonSupplier<Json> PLAIN = SingletonSupplier.of(Mappers::createPlain);

    private Mappers() {}

    static Json plain() {
        return PLAIN.obtain();
    }

    private static Json createPlain() {
        if (JACKSON_2) {
            return Jackson2Json.withDefaults();
        }
        boolean usable = !BOOT_3 || isPresent("com.fasterxml.jackson.annotation.JsonSerializeAs");
        return usable ? Json.of(JsonMapper.shared()) : new Missing();
    }

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, Mappers.class.getClassLoader());
    }

    /** Combines two readers. If both fail, the failure of the first one is reported. */
    static <V> Function<byte[], V> either(Function<byte[], V> first, Function<byte[], V> second) {
        return bytes -> {
            try {
                return first.apply(bytes);
            } catch (RuntimeException failure) {
                try {
                    return second.apply(bytes);
                } catch (RuntimeException again) {
                    throw failure;
                }
            }
        };
    }

    /** Fails on first use, because leader election and maps of text need no JSON. */
    private static final class Missing implements Json {

        @Override
        public <V> Mapping<V> mapping(Type type) {
            throw new IllegalStateException("Writing " + type.getTypeName()
                    + " as JSON requires Jackson 2 on this version of Spring Boot; add spring-boot-starter-json");
        }
    }
}
