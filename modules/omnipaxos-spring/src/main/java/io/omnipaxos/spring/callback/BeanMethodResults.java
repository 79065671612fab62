package io.omnipaxos.spring.callback;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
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
        try (InputStream bytes = loader.getResourceAsStream(owner + ".class")) {
            if (bytes != null) {
                new ClassReader(bytes).accept(new Methods(method), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException | RuntimeException unreadable) {
            // A class of a newer Java version, for example. Only its declared type is known then.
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

    private final class Methods extends ClassVisitor {

        private final String method;

        Methods(String method) {
            super(SpringAsmInfo.ASM_VERSION);
            this.method = method;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            return name.equals(method) ? new Instructions() : null;
        }
    }

    private final class Instructions extends MethodVisitor {

        Instructions() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.NEW) {
                add(Type.getObjectType(type));
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (add(Type.getReturnType(descriptor))) {
                read(owner, name);
            }
        }
    }
}
