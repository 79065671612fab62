package io.omnipaxos.internal.fencing;

import io.omnipaxos.internal.guard.FencedMethod;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ClassUtils;

/**
 * Finds JDBC writes that a method can reach without beginning a transaction. Statements in auto-commit mode pass no hook, and a run
 * without a transaction may just have found nothing to do, so only the compiled code tells the two apart. It follows lambdas and calls
 * of the application's classes, and those of interfaces to the beans that implement them. The result is a hint only.
 */
final class AutoCommitWrites {

    private static final Pattern WRITE = Pattern.compile(
            "(org/springframework/jdbc/core/|java/sql/).*\\.(update|batchUpdate|execute(Large)?(Update|Batch)|executeAndReturnKey)\\(.*"
                    + "|org/springframework/jdbc/core/(JdbcTemplate|JdbcOperations|simple/SimpleJdbcInsert)\\.execute\\(.*");
    private static final Pattern BEGIN =
            Pattern.compile("org/springframework/transaction/.*\\.(execute|executeWithoutResult|getTransaction)\\(.*");
    private static final Pattern LIBRARY = Pattern.compile("(java|javax|jakarta|kotlin|org/springframework)/.*");
    private static final int MAX_CLASSES = 50;

    /** What the code of a method shows. */
    enum Finding {
        WRITES,
        /** It can begin a transaction, and no write was found outside one. */
        TRANSACTIONS,
        NOTHING
    }

    private final Class<?> start;
    private final @Nullable ConfigurableListableBeanFactory beans;
    private final Set<String> interfaces = new HashSet<>();
    private boolean beginsTransactions;

    /** By class, the calls of each method, as {@code owner.name(descriptor)}. */
    private final Map<String, Map<String, List<String>>> classes = new HashMap<>();

    private final Set<String> transactional = new HashSet<>();
    private final Set<String> visited = new HashSet<>();

    private AutoCommitWrites(Class<?> start, @Nullable ConfigurableListableBeanFactory beans) {
        this.start = start;
        this.beans = beans;
    }

    /** @param beans null to follow no interfaces */
    static Finding search(FencedMethod method, @Nullable ConfigurableListableBeanFactory beans) {
        AutoCommitWrites search = new AutoCommitWrites(method.type(), beans);
        return search.writes(method)
                ? Finding.WRITES
                : search.beginsTransactions ? Finding.TRANSACTIONS : Finding.NOTHING;
    }

    private boolean writes(FencedMethod method) {
        if (method.keyedJob() == null) {
            return writes(Type.getInternalName(method.method().getDeclaringClass()) + "."
                    + method.method().getName() + Type.getMethodDescriptor(method.method()));
        }
        // The code of a lambda is in the class that declares it.
        String owner = Type.getInternalName(method.type()).split("\\$\\$Lambda", -1)[0];
        return methodsOf(owner).keySet().stream()
                .filter(handler -> handler.contains("/KeyedRun;)"))
                .anyMatch(this::writes);
    }

    private boolean writes(String method) {
        if (WRITE.matcher(method).matches()) {
            return true;
        }
        if (LIBRARY.matcher(method).matches() || !visited.add(method)) {
            return false;
        }
        String owner = method.substring(0, method.indexOf('.'));
        List<String> calls = methodsOf(owner).getOrDefault(method, List.of());
        if (transactional.contains(owner)
                || transactional.contains(method)
                || calls.stream().anyMatch(BEGIN.asMatchPredicate())) {
            beginsTransactions = true;
            return false;
        }
        return calls.stream().anyMatch(this::writes)
                || implementations(owner).stream().anyMatch(type -> writes(type + method.substring(owner.length())));
    }

    /** Returns the classes of the existing singletons that implement an interface. */
    private List<String> implementations(String owner) {
        String typeName = owner.replace('/', '.');
        if (beans == null || !interfaces.contains(owner) || !ClassUtils.isPresent(typeName, start.getClassLoader())) {
            return List.of();
        }
        List<String> types = new ArrayList<>();
        Class<?> type = ClassUtils.resolveClassName(typeName, start.getClassLoader());
        for (String name : beans.getBeanNamesForType(type, false, false)) {
            Object bean = beans.containsSingleton(name) && beans.isSingleton(name) ? beans.getBean(name) : null;
            if (bean != null) {
                // The code of a Spring Data repository shows nothing.
                beginsTransactions |= bean instanceof Advised proxy
                        && Stream.of(proxy.getAdvisors())
                                .anyMatch(advisor -> advisor.getAdvice() instanceof TransactionInterceptor);
                types.add(Type.getInternalName(ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean))));
            }
        }
        return types;
    }

    private Map<String, List<String>> methodsOf(String owner) {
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
