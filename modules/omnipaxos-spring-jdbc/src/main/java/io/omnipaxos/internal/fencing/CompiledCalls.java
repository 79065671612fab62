package io.omnipaxos.internal.fencing;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/** The calls in the compiled code of the application's methods. Both are written as {@code owner.name(descriptor)}. Not thread-safe. */
final class CompiledCalls {

    private static final Pattern LIBRARY =
            Pattern.compile("(java|javax|jakarta|kotlin|kotlinx|reactor|org/springframework)/.*");
    private static final int MAX_CLASSES = 50;

    private final Class<?> start;

    /** By class, the calls of each method. */
    private final Map<String, Map<String, List<String>>> classes = new HashMap<>();

    private final Set<String> interfaces = new HashSet<>();
    private final Set<String> transactional = new HashSet<>();

    /** @param start its loader finds the other classes */
    CompiledCalls(Class<?> start) {
        this.start = start;
    }

    static String nameOf(Method method) {
        return Type.getInternalName(method.getDeclaringClass()) + "." + method.getName()
                + Type.getMethodDescriptor(method);
    }

    static boolean isLibrary(String method) {
        return LIBRARY.matcher(method).matches();
    }

    static String ownerOf(String method) {
        return method.substring(0, method.indexOf('.'));
    }

    /** Returns no calls for the method of a library. Kotlin compiles a suspending lambda to a class, whose constructor stands for it. */
    List<String> of(String method) {
        if (isLibrary(method)) {
            return List.of();
        }
        String owner = ownerOf(method);
        boolean lambda = method.startsWith(owner + ".<init>") && method.contains("Lkotlin/coroutines/Continuation;");
        return methodsOf(owner)
                .getOrDefault(
                        lambda ? owner + ".invokeSuspend(Ljava/lang/Object;)Ljava/lang/Object;" : method, List.of());
    }

    /** Returns whether a method that has been read gets a JDBC transaction from an annotation, which a suspending function does not. */
    boolean isTransactional(String method) {
        return (transactional.contains(ownerOf(method)) || transactional.contains(method))
                && !method.contains("Lkotlin/coroutines/Continuation;)");
    }

    boolean isInterface(String owner) {
        return interfaces.contains(owner);
    }

    Map<String, List<String>> methodsOf(String owner) {
        return classes.size() < MAX_CLASSES
                ? classes.computeIfAbsent(owner, this::read)
                : classes.getOrDefault(owner, Map.of());
    }

    private Map<String, List<String>> read(String owner) {
        Map<String, List<String>> methods = new HashMap<>();
        try (InputStream bytes = start.getResourceAsStream("/" + owner + ".class")) {
            if (bytes != null) {
                new ClassReader(bytes).accept(new Reader(owner, methods), ClassReader.SKIP_DEBUG);
            }
            return methods;
        } catch (IOException | RuntimeException unreadable) {
            return Map.of();
        }
    }

    private @Nullable AnnotationVisitor noteAnnotation(String element, String annotation) {
        if (annotation.endsWith("/Transactional;")) {
            transactional.add(element);
        }
        return null;
    }

    private final class Reader extends ClassVisitor {

        private final String owner;
        private final Map<String, List<String>> methods;

        Reader(String owner, Map<String, List<String>> methods) {
            super(SpringAsmInfo.ASM_VERSION);
            this.owner = owner;
            this.methods = methods;
        }

        @Override
        public @Nullable AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
            return noteAnnotation(owner, annotation);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            String method = owner + "." + name + descriptor;
            List<String> calls = new ArrayList<>();
            methods.put(method, calls);
            return new MethodVisitor(api) {
                @Override
                public @Nullable AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
                    return noteAnnotation(method, annotation);
                }

                @Override
                public void visitMethodInsn(int opcode, String type, String called, String types, boolean ofInterface) {
                    calls.add(type + "." + called + types);
                    if (ofInterface) {
                        interfaces.add(type);
                    }
                }

                @Override
                public void visitInvokeDynamicInsn(String called, String types, Handle bootstrap, Object... arguments) {
                    for (Object argument : arguments) {
                        if (argument instanceof Handle target) {
                            visitMethodInsn(
                                    0, target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
                        }
                    }
                }
            };
        }
    }
}
