package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.spring.reflection.Bytecode;
import io.omnipaxos.internal.spring.reflection.Bytecode.Kind;
import io.omnipaxos.internal.spring.reflection.Bytecode.MethodCode;
import io.omnipaxos.internal.spring.reflection.Bytecode.Use;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.asm.Type;

/** The calls in the compiled code of the application's methods. Both are written as {@code owner.name(descriptor)}. Not thread-safe. */
final class CompiledCalls {

    private static final Pattern LIBRARY =
            Pattern.compile("(java|javax|jakarta|kotlin|kotlinx|reactor|org/springframework)/.*");
    private static final int MAX_CLASSES = 50;

    private final Class<?> start;

    /** Maps each class that has been read to the calls of each of its methods. */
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
        Bytecode.read(name -> start.getResourceAsStream("/" + name), owner).ifPresent(code -> {
            noteAnnotations(owner, code.annotations());
            for (MethodCode each : code.methods()) {
                String method = owner + "." + each.name() + each.descriptor();
                noteAnnotations(method, each.annotations());
                methods.put(method, callsOf(each));
            }
        });
        return methods;
    }

    private List<String> callsOf(MethodCode method) {
        List<String> calls = new ArrayList<>();
        for (Use use : method.uses()) {
            if (use.kind() == Kind.CALL || use.kind() == Kind.REFERENCE) {
                calls.add(use.owner() + "." + use.name() + use.descriptor());
            }
            if (use.ofInterface()) {
                interfaces.add(use.owner());
            }
        }
        return calls;
    }

    private void noteAnnotations(String element, List<String> annotations) {
        if (annotations.stream().anyMatch(annotation -> annotation.endsWith("/Transactional;"))) {
            transactional.add(element);
        }
    }
}
