package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.reflection.Bytecode;
import io.omnipaxos.internal.spring.reflection.Bytecode.Use;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Recognizes a method whose code only logs or prints, and which therefore cannot affect leader-only work. Reads the compiled method and
 * those that it calls. Code that cannot be read counts as having an effect.
 */
final class LoggingCode {

    private static final int MAX_METHODS = 50;

    /** The methods that are not followed, as {@code owner.name}. */
    private static final Pattern HARMLESS = Pattern.compile(String.join(
            "|",
            "(org/slf4j|org/apache/commons/logging|org/apache/logging/log4j|java/util/logging|mu|io/github/oshai/kotlinlogging)/.*",
            "java/lang/System\\$Logger\\..*|java/io/PrintStream\\.(print.*|format|flush)|java/lang/IO\\.print.*",
            "java/lang/(String|StringBuilder|Long|Integer|Boolean)\\..*|java/time/.*|kotlin/jvm/internal/Intrinsics\\..*",
            "java/lang/System\\.(currentTimeMillis|nanoTime|get.*)|java/lang/(Thread|Class|Object)\\.(currentThread|get.*|toString)",
            "java/util/\\w+\\.(size|isEmpty|orElse|requireNonNull|toString)",
            "io/omnipaxos/leadership/Leadership\\.(isLeader|leader)"));

    private final ClassLoader loader;
    private final Set<String> visited = new HashSet<>();

    private LoggingCode(ClassLoader loader) {
        this.loader = loader;
    }

    static boolean onlyLogs(Method method) {
        Class<?> type = method.getDeclaringClass();
        return new LoggingCode(type.getClassLoader())
                .onlyLogs(Type.getInternalName(type), method.getName(), Type.getMethodDescriptor(method), false);
    }

    private boolean onlyLogs(String owner, String name, String descriptor, boolean isVirtual) {
        if (HARMLESS.matcher(owner + "." + name).matches() || !visited.add(owner + "." + name + descriptor)) {
            return true;
        }
        return !owner.startsWith("java/")
                && visited.size() <= MAX_METHODS
                && Bytecode.read(loader::getResourceAsStream, owner).stream()
                        .flatMap(code -> code.methods().stream())
                        .filter(method -> method.name().equals(name)
                                && method.descriptor().equals(descriptor))
                        .anyMatch(method -> (method.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0
                                && !(isVirtual && isHook(method))
                                && method.uses().stream().allMatch(use -> isHarmless(use, method)));
    }

    /** A subclass may override it with code that has an effect. */
    private static boolean isHook(Bytecode.MethodCode method) {
        return method.descriptor().endsWith(")V")
                && (method.access() & (Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL | Opcodes.ACC_STATIC)) == 0;
    }

    private boolean isHarmless(Use use, Bytecode.MethodCode caller) {
        boolean isVirtual = use.opcode() != Opcodes.INVOKESPECIAL && (caller.access() & Opcodes.ACC_BRIDGE) == 0;
        return switch (use.kind()) {
            case CALL, REFERENCE -> onlyLogs(use.owner(), use.name(), use.descriptor(), isVirtual);
            // The code could change an array or a builder without writing a field.
            case FIELD ->
                (use.opcode() == Opcodes.GETFIELD || use.opcode() == Opcodes.GETSTATIC)
                        && !use.descriptor().startsWith("[")
                        && !use.descriptor().endsWith("/StringBuilder;");
            case TYPE -> true;
        };
    }
}
