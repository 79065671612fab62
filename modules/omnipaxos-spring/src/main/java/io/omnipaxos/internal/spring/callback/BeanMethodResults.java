package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.reflection.Bytecode;
import io.omnipaxos.internal.spring.reflection.Bytecode.Kind;
import io.omnipaxos.internal.spring.reflection.Bytecode.Use;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Finds the classes that a factory method may return without calling it: the subtypes of its declared type that it
 * instantiates or gets from another method. Reads compiled classes, and follows calls that return such a type.
 */
final class BeanMethodResults {

    private final Class<?> declared;
    private final Set<String> visited = new HashSet<>();
    private final Set<Class<?>> results = new LinkedHashSet<>();

    private BeanMethodResults(Class<?> declared) {
        this.declared = declared;
    }

    /** Returns the possible classes, without the declared type itself. */
    static Set<Class<?>> of(String className, String methodName, Class<?> declared) {
        BeanMethodResults search = new BeanMethodResults(declared);
        search.read(className.replace('.', '/'), methodName);
        search.results.remove(declared);
        return search.results;
    }

    private void read(String owner, String method) {
        ClassLoader loader = ClassUtils.getDefaultClassLoader();
        if (loader == null || isOfFramework(owner) || !visited.add(owner + "." + method)) {
            return;
        }
        Bytecode.read(loader::getResourceAsStream, owner).stream()
                .flatMap(code -> code.methods().stream())
                .filter(each -> each.name().equals(method))
                .forEach(each -> each.uses().forEach(this::follow));
    }

    private void follow(Use use) {
        if (use.opcode() == Opcodes.NEW) {
            add(Type.getObjectType(use.owner()));
        } else if (use.kind() == Kind.CALL && add(Type.getReturnType(use.descriptor()))) {
            read(use.owner(), use.name());
        }
    }

    private static boolean isOfFramework(String internalName) {
        return internalName.startsWith("java/") || internalName.startsWith("org/springframework/");
    }

    /** Returns whether the type can be the result. */
    private boolean add(Type type) {
        if (type.getSort() != Type.OBJECT) {
            return false;
        }
        try {
            Class<?> candidate = ClassUtils.forName(type.getClassName(), null);
            if (!declared.isAssignableFrom(candidate)) {
                return false;
            }
            results.add(candidate);
            return true;
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }
}
