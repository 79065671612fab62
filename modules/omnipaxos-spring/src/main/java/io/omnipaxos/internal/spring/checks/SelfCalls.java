package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.reflection.Bytecode;
import io.omnipaxos.internal.spring.reflection.Bytecode.MethodCode;
import io.omnipaxos.internal.spring.reflection.Bytecode.Use;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Finds calls of leader-only methods from other methods of the same object, which pass no proxy and so run on every node.
 * Reads the compiled class and those that it inherits from, as a method above may call one that the class implements.
 * Follows lambdas, anonymous classes and static methods that take the object first, which is how Kotlin compiles coroutines
 * and default arguments. Where a method has other objects of its class at hand, the receiver cannot be told, and nothing is reported.
 */
final class SelfCalls {

    /** Holds the bean's class and then its supertypes, so an overriding method precedes the overridden one. */
    private final List<Code> hierarchy = new ArrayList<>();

    private record Code(Class<?> type, String name, Map<String, Body> bodies) {

        String descriptor() {
            return "L" + name + ";";
        }

        boolean isFirstParameterOf(String methodDescriptor) {
            return methodDescriptor.startsWith("(" + descriptor());
        }
    }

    /**
     * A call on the own object.
     *
     * @param above where the search for the method begins, null for a call that finds what overrides it
     */
    private record Call(String method, @Nullable String above) {}

    /** What one method calls on its own object. */
    private static final class Body {
        private final Code owner;
        private final boolean isPrivate;
        private final boolean isEntry;
        private final Set<Call> calls = new LinkedHashSet<>();
        private boolean hasOthers;

        private Body(Code owner, boolean isPrivate, boolean isEntry) {
            this.owner = owner;
            this.isPrivate = isPrivate;
            this.isEntry = isEntry;
        }
    }

    private SelfCalls() {}

    /**
     * The names of methods that lead to an unguarded call, each with the leader-only method that is called.
     *
     * @param isGuarded tells leader-only methods by name and descriptor, see {@link #key}
     */
    static Map<String, String> of(Class<?> type, Predicate<String> isGuarded) {
        return of(type, isGuarded, method -> false);
    }

    /** @param isCalledBySpring tells the methods that are entries even if they are private */
    static Map<String, String> of(Class<?> type, Predicate<String> isGuarded, Predicate<String> isCalledBySpring) {
        return read(type).unguarded(isGuarded, isCalledBySpring);
    }

    /** Returns the name of a guarded method that one method reaches through any methods of its own object, or null. */
    static @Nullable String from(Class<?> type, Method method, Predicate<String> isGuarded) {
        SelfCalls calls = read(type);
        return calls.hierarchy.stream()
                .flatMap(code -> Stream.ofNullable(code.bodies().get(key(method))))
                .findFirst()
                .map(body -> calls.reached(body, isGuarded, true))
                .map(SelfCalls::name)
                .orElse(null);
    }

    private static SelfCalls read(Class<?> type) {
        SelfCalls calls = new SelfCalls();
        for (Class<?> each : Supertypes.of(type)) {
            if (!each.getName().startsWith("java.")) {
                calls.read(each, each == type);
            }
        }
        return calls;
    }

    private void read(Class<?> type, boolean isOfBean) {
        Code code = new Code(type, Type.getInternalName(type), new LinkedHashMap<>());
        Optional<List<MethodCode>> methods = methodsOf(code, code.name());
        methods.ifPresent(readable -> hierarchy.add(code));
        for (MethodCode method : methods.orElse(List.of())) {
            int access = method.access();
            boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
            if ((access & Opcodes.ACC_ABSTRACT) != 0 || (isStatic && !code.isFirstParameterOf(method.descriptor()))) {
                continue;
            }
            // Other beans do not call a superclass's protected methods, and its final methods run on the proxy.
            int hidden = Opcodes.ACC_PRIVATE
                    | Opcodes.ACC_SYNTHETIC
                    | Opcodes.ACC_STATIC
                    | (isOfBean ? 0 : Opcodes.ACC_PROTECTED | Opcodes.ACC_FINAL);
            Body body = new Body(code, (access & Opcodes.ACC_PRIVATE) != 0, (access & hidden) == 0);
            body.hasOthers = method.descriptor().indexOf(code.descriptor(), isStatic ? 2 : 0) >= 0;
            String key = method.name() + method.descriptor();
            code.bodies().put(key, body);
            readUses(body, method, (access & Opcodes.ACC_BRIDGE) == 0 ? null : key);
        }
    }

    private static Optional<List<MethodCode>> methodsOf(Code neighbor, String className) {
        return Bytecode.read(name -> neighbor.type().getResourceAsStream("/" + name), className)
                .map(Bytecode::methods);
    }

    /** Reads all methods of an anonymous class as one private method, which has the name of that class. */
    private static void readAnonymous(Code code, String className) {
        Body body = new Body(code, true, false);
        if (code.bodies().putIfAbsent(className, body) == null) {
            for (MethodCode method : methodsOf(code, className).orElse(List.of())) {
                body.hasOthers |=
                        !method.name().equals("<init>") && method.descriptor().contains(code.descriptor());
                readUses(body, method, null);
            }
        }
    }

    static String key(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    private Map<String, String> unguarded(Predicate<String> isGuarded, Predicate<String> isCalledBySpring) {
        Map<String, String> found = new LinkedHashMap<>();
        Set<String> overridden = new HashSet<>();
        for (Code code : hierarchy) {
            code.bodies().forEach((key, body) -> {
                boolean isEntry = body.isPrivate
                        ? isCalledBySpring.test(key)
                        : overridden.add(key) && (body.isEntry || isCalledBySpring.test(key));
                if (isEntry && !isGuarded.test(key)) {
                    String called = reached(body, isGuarded, false);
                    if (called != null) {
                        found.put(name(key), name(called));
                    }
                }
            });
        }
        return found;
    }

    /** Returns a guarded method that the entry calls, also through private methods, lambdas and {@code super} calls. */
    private @Nullable String reached(Body entry, Predicate<String> isGuarded, boolean throughEntries) {
        Deque<Body> next = new ArrayDeque<>(Set.of(entry));
        Set<Body> seen = new HashSet<>(next);
        while (!next.isEmpty()) {
            Body body = next.remove();
            if (body.hasOthers) {
                continue;
            }
            for (Call call : body.calls) {
                Body called = called(body.owner, call);
                if (isGuarded.test(call.method()) && (called == null || !called.isPrivate)) {
                    return call.method();
                }
                if (called != null && (throughEntries || !called.isEntry || call.above() != null) && seen.add(called)) {
                    next.add(called);
                }
            }
        }
        return null;
    }

    private @Nullable Body called(Code caller, Call call) {
        Body own = caller.bodies().get(call.method());
        if (own != null && own.isPrivate) {
            return own;
        }
        boolean isBelow = call.above() != null;
        for (Code code : hierarchy) {
            isBelow &= !code.name().equals(call.above());
            Body body = isBelow ? null : code.bodies().get(call.method());
            if (body != null && !body.isPrivate) {
                return body;
            }
        }
        return null;
    }

    private static String name(String key) {
        return key.substring(0, key.indexOf('('));
    }

    private static void readUses(Body body, MethodCode method, @Nullable String bridge) {
        Code code = body.owner;
        // A coroutine keeps its local variables in untyped fields, and casts them when it resumes.
        boolean restoresLocal = false;
        for (Use use : method.uses()) {
            boolean isOwn = use.owner().equals(code.name());
            switch (use.kind()) {
                case CALL -> readCall(body, use, bridge);
                case REFERENCE -> {
                    if (isOwn && (use.opcode() != Opcodes.H_INVOKESTATIC || code.isFirstParameterOf(use.site()))) {
                        body.calls.add(new Call(use.name() + use.descriptor(), null));
                    }
                }
                case FIELD -> {
                    // An anonymous class holds only what the enclosing method had.
                    body.hasOthers |=
                            !isAnonymous(code, use.owner()) && use.descriptor().equals(code.descriptor());
                    restoresLocal =
                            use.opcode() == Opcodes.GETFIELD && use.name().startsWith("L$");
                }
                case TYPE -> {
                    body.hasOthers |= isOwn
                            && (use.opcode() == Opcodes.NEW || (use.opcode() == Opcodes.CHECKCAST && !restoresLocal));
                    restoresLocal = false;
                }
            }
        }
    }

    private static void readCall(Body body, Use use, @Nullable String bridge) {
        Code code = body.owner;
        String called = use.name() + use.descriptor();
        boolean isOwn = use.owner().equals(code.name());
        if (called.equals(bridge) && !isOwn) {
            // This bridge only exposes a method of a non-public superclass, so the search uses that method.
            code.bodies().remove(bridge);
        }
        if (use.name().equals("<init>")) {
            if (isAnonymous(code, use.owner()) && use.descriptor().contains(code.descriptor())) {
                readAnonymous(code, use.owner());
                body.calls.add(new Call(use.owner(), null));
            }
        } else if (use.opcode() == Opcodes.INVOKESTATIC
                ? isOwn && code.isFirstParameterOf(use.descriptor())
                : isOwn || use.opcode() == Opcodes.INVOKESPECIAL) {
            body.calls.add(new Call(called, isOwn ? null : use.owner()));
        }
        body.hasOthers |= use.descriptor().endsWith(")" + code.descriptor());
    }

    private static boolean isAnonymous(Code code, String className) {
        return className.startsWith(code.name() + "$") && className.matches(".*\\$\\d+");
    }
}
