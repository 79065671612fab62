package io.omnipaxos.internal.jdbc.fencing;

import io.omnipaxos.internal.spring.call.FencedMethod;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.asm.Type;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ClassUtils;

/**
 * Finds out whether the compiled code of a method reaches a transaction or a JDBC write. It follows lambdas and calls of the application's
 * classes, and those of interfaces to the beans that implement them. The result is a hint only.
 */
final class DatabaseUse {

    private static final Pattern WRITE = Pattern.compile(
            "(org/springframework/jdbc/core/|java/sql/).*\\.(update|batchUpdate|execute(Large)?(Update|Batch)|executeAndReturnKey)\\(.*"
                    + "|org/springframework/jdbc/core/(JdbcTemplate|JdbcOperations|simple/SimpleJdbcInsert)\\.execute\\(.*");
    private static final Pattern BEGIN =
            Pattern.compile("org/springframework/transaction/.*\\.(execute|executeWithoutResult|getTransaction)\\(.*");

    private final Class<?> start;
    private final ConfigurableListableBeanFactory beans;
    private final CompiledCalls code;
    private boolean beginsTransactions;

    private final Set<String> visited = new HashSet<>();

    private DatabaseUse(Class<?> start, ConfigurableListableBeanFactory beans) {
        this.start = start;
        this.code = new CompiledCalls(start);
        this.beans = beans;
    }

    static boolean isShownBy(FencedMethod method, ConfigurableListableBeanFactory beans) {
        DatabaseUse search = new DatabaseUse(method.type(), beans);
        return search.writes(method) || search.beginsTransactions;
    }

    private boolean writes(FencedMethod method) {
        if (method.keyedJob() == null) {
            return writes(CompiledCalls.nameOf(method.method()));
        }
        // The code of a lambda is in the class that declares it.
        String owner = Type.getInternalName(method.type()).split("\\$\\$Lambda", -1)[0];
        return code.methodsOf(owner).keySet().stream()
                .filter(handler -> handler.contains("/KeyedRun;)"))
                .anyMatch(this::writes);
    }

    private boolean writes(String method) {
        if (WRITE.matcher(method).matches()) {
            return true;
        }
        if (CompiledCalls.isLibrary(method) || !visited.add(method)) {
            return false;
        }
        String owner = CompiledCalls.ownerOf(method);
        List<String> calls = code.of(method);
        if (code.isTransactional(method) || calls.stream().anyMatch(BEGIN.asMatchPredicate())) {
            beginsTransactions = true;
            return false;
        }
        return calls.stream().anyMatch(this::writes)
                || implementations(owner).stream().anyMatch(type -> writes(type + method.substring(owner.length())));
    }

    /** Returns the classes of the existing singletons that implement an interface. */
    private List<String> implementations(String owner) {
        String typeName = owner.replace('/', '.');
        if (!code.isInterface(owner) || !ClassUtils.isPresent(typeName, start.getClassLoader())) {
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
        return List.copyOf(types);
    }
}
