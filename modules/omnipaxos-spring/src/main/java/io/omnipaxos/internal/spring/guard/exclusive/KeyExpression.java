package io.omnipaxos.internal.spring.guard.exclusive;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.MethodResolver;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.TypeConverter;
import org.springframework.expression.TypeLocator;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelCompilerMode;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.SpelParserConfiguration;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Elvis;
import org.springframework.expression.spel.ast.FunctionReference;
import org.springframework.expression.spel.ast.Indexer;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.Projection;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.Selection;
import org.springframework.expression.spel.ast.Ternary;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.ReflectiveMethodResolver;
import org.springframework.expression.spel.support.ReflectivePropertyAccessor;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.expression.spel.support.StandardTypeLocator;
import org.springframework.util.ObjectUtils;

/** The parsed {@code key} of an exclusive method. Arguments are only ever values of its variables. Thread-safe. */
final class KeyExpression {

    /** A compiled expression would concatenate its operands without {@link StableText}. */
    @SuppressWarnings("deprecation") // The builder needs Spring Framework 7.1.
    private static final SpelExpressionParser PARSER =
            new SpelExpressionParser(new SpelParserConfiguration(SpelCompilerMode.OFF, null));

    private static final TypeConverter CONVERTER = new StableText(new StandardTypeConverter());

    /** What {@link Object#toString()} returns, as part of the text of a record or another wrapper. */
    private static final Pattern IDENTITY = Pattern.compile("(\\[[A-Z]|\\.[A-Z][\\w$]*;?)@[0-9a-f]{5,8}(?![\\w.-])");

    private final SpelExpression expression;
    private final Map<String, Integer> variables = new LinkedHashMap<>();
    private final boolean hasNames;
    private final TypeLocator types;
    private final List<PropertyAccessor> properties = List.of(new ReflectivePropertyAccessor());
    private final List<MethodResolver> methods = List.of(new ReflectiveMethodResolver());

    /**
     * @param annotated the method that has the annotation, whose parameter names take precedence
     * @param method the method of the bean, which may override it
     * @throws org.springframework.expression.ParseException if the syntax is wrong
     * @throws IllegalArgumentException if the expression refers to something other than the arguments
     */
    KeyExpression(String text, Method annotated, Method method) {
        this.expression = PARSER.parseRaw(text);
        this.types = new StandardTypeLocator(method.getDeclaringClass().getClassLoader());
        boolean annotatedHasNames = addNames(annotated);
        this.hasNames = addNames(method) || annotatedHasNames;
        for (int index = 0; index < method.getParameterCount(); index++) {
            variables.putIfAbsent("p" + index, index);
            variables.putIfAbsent("a" + index, index);
        }
        check(expression.getAST(), false, false);
    }

    private boolean addNames(Method method) {
        @Nullable String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
        for (int index = 0; names != null && index < names.length; index++) {
            String name = names[index];
            if (name != null) {
                variables.putIfAbsent(name, index);
            }
        }
        return names != null;
    }

    /**
     * @param hasTarget whether the node follows a dot
     * @param hasScope whether it is within a construct that gives a bare name a meaning
     */
    private void check(SpelNode node, boolean hasTarget, boolean hasScope) {
        String text = node.toStringAST();
        if (node instanceof VariableReference
                && !variables.containsKey(text.substring(1))
                && !(hasScope && text.equals("#this"))) {
            throw new IllegalArgumentException(
                    hasNames
                            ? text + " is not a parameter. The variables are #" + String.join(", #", variables.keySet())
                            : text + " is unknown, because the class was compiled without parameter names. Compile it"
                                    + " with -parameters, or use #p0 for the first argument");
        }
        if (node instanceof BeanReference || node instanceof FunctionReference) {
            throw new IllegalArgumentException(text + " is not available: a key depends only on the arguments");
        }
        if ((node instanceof PropertyOrFieldReference || node instanceof MethodReference) && !hasTarget && !hasScope) {
            throw new IllegalArgumentException(text + " is neither text nor an argument. Write '" + text
                    + "' for text, or #" + text + " for an argument");
        }
        boolean opensScope = node instanceof Selection
                || node instanceof Projection
                || node instanceof Indexer
                || node instanceof InlineMap;
        for (int index = 0; index < node.getChildCount(); index++) {
            check(node.getChild(index), node instanceof CompoundExpression && index > 0, hasScope || opensScope);
        }
    }

    /** @throws RuntimeException if the arguments give no usable key */
    String evaluate(@Nullable Object[] arguments) {
        StandardEvaluationContext context = new StandardEvaluationContext();
        context.setTypeConverter(CONVERTER);
        context.setTypeLocator(types);
        context.setPropertyAccessors(properties);
        context.setMethodResolvers(methods);
        variables.forEach((name, index) -> context.setVariable(name, arguments[index]));
        String key = text(expression.getValue(context));
        if (key.isBlank()) {
            throw new IllegalArgumentException("it is blank");
        }
        if (key.toLowerCase(Locale.ROOT).contains("null")) {
            refuseNullOperands(expression.getAST(), new ExpressionState(context));
        }
        return key;
    }

    /** SpEL concatenates null as a word, which can also be part of a valid key. */
    private static void refuseNullOperands(SpelNode node, ExpressionState state) {
        if (node instanceof Ternary) {
            boolean condition = Boolean.TRUE.equals(node.getChild(0).getValue(state));
            refuseNullOperands(node.getChild(condition ? 1 : 2), state);
        } else if (node instanceof Elvis) {
            Object first = node.getChild(0).getValue(state);
            refuseNullOperands(node.getChild(ObjectUtils.isEmpty(first) ? 1 : 0), state);
        } else if (node instanceof CompoundExpression) {
            refuseNullOperands(node.getChild(0), state);
        } else if (node instanceof OpPlus) {
            for (int index = 0; index < node.getChildCount(); index++) {
                if (node.getChild(index).getValue(state) == null) {
                    throw new IllegalArgumentException(node.getChild(index).toStringAST() + " is null");
                }
                refuseNullOperands(node.getChild(index), state);
            }
        }
    }

    /** Refuses values whose text differs between calls that mean the same thing, because those would not exclude each other. */
    private static String text(@Nullable Object value) {
        if (value == null) {
            throw new IllegalArgumentException("it is null, or has a part that is null");
        }
        if (value instanceof CharSequence || value instanceof Number) {
            return value.toString();
        }
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        String text = String.valueOf(value);
        boolean isList = value.getClass().isArray() || value instanceof Collection;
        if (isList
                || value instanceof Map
                || value instanceof Optional
                || value instanceof Date
                || text.equals(value.getClass().getName() + "@" + Integer.toHexString(value.hashCode()))
                || IDENTITY.matcher(text).find()) {
            throw new IllegalArgumentException("a " + value.getClass().getTypeName()
                    + " has no text that identifies it on every node. "
                    + (isList
                            ? "To lock several keys, nest one @Exclusive call or FencedLocks.tryLock for each, in the same order everywhere"
                            : "Use one of its properties, such as an id"));
        }
        return text;
    }

    /** SpEL converts each operand of a concatenation with this. */
    private record StableText(TypeConverter standard) implements TypeConverter {

        @Override
        public boolean canConvert(@Nullable TypeDescriptor source, TypeDescriptor target) {
            return (isOperand(target) && target.getType() == String.class) || standard.canConvert(source, target);
        }

        @Override
        public @Nullable Object convertValue(
                @Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
            return isOperand(target) && target.getType() == String.class
                    ? text(value)
                    : standard.convertValue(value, source, target);
        }

        /** The source of the descriptor for an argument of a method is that parameter. */
        private static boolean isOperand(TypeDescriptor target) {
            return target.getSource() instanceof Class;
        }
    }
}
