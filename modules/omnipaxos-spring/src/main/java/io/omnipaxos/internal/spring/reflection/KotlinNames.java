package io.omnipaxos.internal.spring.reflection;

import java.lang.reflect.Method;
import java.util.Optional;
import org.springframework.core.KotlinDetector;

/** Finds default names that depend on a Kotlin module. They cannot be shortened, because running nodes and stored records have them. */
public final class KotlinNames {

    private KotlinNames() {}

    /**
     * Returns a warning if the method is an {@code internal} function.
     *
     * @param value the attribute's present default, as it would be written in the annotation
     * @param subject what that value identifies
     */
    public static Optional<String> warning(Method method, String attribute, String value, String subject) {
        if (!method.getName().contains("$") || !KotlinDetector.isKotlinType(method.getDeclaringClass())) {
            return Optional.empty();
        }
        return Optional.of(method.getDeclaringClass().getName() + "." + method.getName()
                + "() is internal, so Kotlin appends the module's name to its own, and renaming the module would replace "
                + subject
                + ". To keep the present one, add " + attribute + " = \"" + value.replace("$", "\\$")
                + "\" to its annotation");
    }
}
