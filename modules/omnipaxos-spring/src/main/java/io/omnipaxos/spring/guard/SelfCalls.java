package io.omnipaxos.spring.guard;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Finds calls of leader-only methods from other methods of the same object, which pass no proxy and so run on every node.
 * Reads the compiled class and those that it inherits from, as a method above may call one that the class implements.
 * Follows lambdas, anonymous classes and static methods that take the object first, which is how Kotlin compiles coroutines
 * and default arguments. Where a method has other objects of its class at hand, the receiver cannot be told, and nothing is reported.
 */
final class SelfCalls {

    /** From the class of the bean upwards. */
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
        if (accept(type, code.name(), new Reader(code, isOfBean))) {
            hierarchy.add(code);
        }
    }

    private static boolean accept(Class<?> neighbor, String className, ClassVisitor visitor) {
        try (InputStream bytes = neighbor.getResourceAsStream("/" + className + ".class")) {
            if (bytes != null) {
                new ClassReader(bytes).accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
            return bytes != null;
        } catch (IOException | RuntimeException unreadable) {
            // It is a hint only: a class of a newer Java, for example, is not read.
            return false;
        }
    }

    /** Reads all methods of an anonymous class as one private method, which has the name of that class. */
    private static void readAnonymous(Code code, String className) {
        Body body = new Body(code, true, false);
        if (code.bodies().putIfAbsent(className, body) == null) {
            accept(code.type(), className, new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                @Override
                public MethodVisitor visitMethod(
                        int access,
                        String name,
                        String descriptor,
                        @Nullable String signature,
                        String @Nullable [] exceptions) {
                    body.hasOthers |= !name.equals("<init>") && descriptor.contains(code.descriptor());
                    return new Calls(code, body, null);
                }
            });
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

    /** By way of private methods and lambdas as well, and of what was overridden. */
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

    private static final class Reader extends ClassVisitor {

        private final Code code;
        private final boolean isOfBean;

        private Reader(Code code, boolean isOfBean) {
            super(SpringAsmInfo.ASM_VERSION);
            this.code = code;
            this.isOfBean = isOfBean;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            boolean isStatic = (access & Opcodes.ACC_STATIC) != 0;
            if ((access & Opcodes.ACC_ABSTRACT) != 0 || (isStatic && !code.isFirstParameterOf(descriptor))) {
                return null;
            }
            // Nobody outside calls what a class above keeps to its heirs; what is final there runs on the proxy itself.
            int hidden = Opcodes.ACC_PRIVATE
                    | Opcodes.ACC_SYNTHETIC
                    | Opcodes.ACC_STATIC
                    | (isOfBean ? 0 : Opcodes.ACC_PROTECTED | Opcodes.ACC_FINAL);
            Body body = new Body(code, (access & Opcodes.ACC_PRIVATE) != 0, (access & hidden) == 0);
            body.hasOthers = descriptor.indexOf(code.descriptor(), isStatic ? 2 : 0) >= 0;
            code.bodies().put(name + descriptor, body);
            return new Calls(code, body, (access & Opcodes.ACC_BRIDGE) == 0 ? null : name + descriptor);
        }
    }

    private static final class Calls extends MethodVisitor {

        private final Code code;
        private final Body body;
        private final @Nullable String bridge;

        /** A coroutine keeps its local variables in untyped fields, and casts them when it resumes. */
        private boolean restoresLocal;

        private Calls(Code code, Body body, @Nullable String bridge) {
            super(SpringAsmInfo.ASM_VERSION);
            this.code = code;
            this.body = body;
            this.bridge = bridge;
        }

        @Override
        public void visitMethodInsn(int opcode, String of, String name, String descriptor, boolean isInterface) {
            String called = name + descriptor;
            boolean isOwn = of.equals(code.name());
            if (called.equals(bridge) && !isOwn) {
                // By which a public class shows what it inherits from a hidden one: that one counts.
                code.bodies().remove(bridge);
            }
            if (name.equals("<init>")) {
                if (isAnonymous(of) && descriptor.contains(code.descriptor())) {
                    readAnonymous(code, of);
                    body.calls.add(new Call(of, null));
                }
            } else if (opcode == Opcodes.INVOKESTATIC
                    ? isOwn && code.isFirstParameterOf(descriptor)
                    : isOwn || opcode == Opcodes.INVOKESPECIAL) {
                body.calls.add(new Call(called, isOwn ? null : of));
            }
            body.hasOthers |= isOwner(Type.getReturnType(descriptor));
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle handle
                        && handle.getOwner().equals(code.name())
                        && (handle.getTag() != Opcodes.H_INVOKESTATIC || code.isFirstParameterOf(descriptor))) {
                    body.calls.add(new Call(handle.getName() + handle.getDesc(), null));
                }
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String of, String name, String descriptor) {
            // An anonymous class holds only what the enclosing method had.
            body.hasOthers |= !isAnonymous(of) && isOwner(Type.getType(descriptor));
            restoresLocal = opcode == Opcodes.GETFIELD && name.startsWith("L$");
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            body.hasOthers |= type.equals(code.name())
                    && (opcode == Opcodes.NEW || (opcode == Opcodes.CHECKCAST && !restoresLocal));
            restoresLocal = false;
        }

        private boolean isAnonymous(String className) {
            return className.startsWith(code.name() + "$") && className.matches(".*\\$\\d+");
        }

        private boolean isOwner(Type type) {
            return type.getSort() == Type.OBJECT && type.getInternalName().equals(code.name());
        }
    }
}
