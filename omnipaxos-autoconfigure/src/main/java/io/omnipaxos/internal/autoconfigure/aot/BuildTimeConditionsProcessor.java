package io.omnipaxos.internal.autoconfigure.aot;

import java.util.ArrayList;
import java.util.List;
import javax.lang.model.element.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.generate.GeneratedMethod;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcomes;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.javapoet.CodeBlock;
import org.springframework.javapoet.MethodSpec;

/**
 * Generates a {@link BuildTimeConditionsCheck} with the outcomes of this library's property conditions. They come from Spring
 * Boot's condition evaluation report, so a new condition is covered without being registered here.
 */
final class BuildTimeConditionsProcessor implements BeanFactoryInitializationAotProcessor {

    private static final String CONFIGURATION_PACKAGE = "io.omnipaxos.spring.autoconfigure.";

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beanFactory) {
        List<BuildTimeCondition> conditions = new ArrayList<>();
        ConditionEvaluationReport.get(beanFactory)
                .getConditionAndOutcomesBySource()
                .forEach((source, outcomes) -> {
                    if (source.startsWith(CONFIGURATION_PACKAGE)) {
                        conditions.addAll(decidingConditions(source, outcomes));
                    }
                });
        if (conditions.isEmpty()) {
            return null;
        }
        return (generation, initialization) -> {
            conditions.forEach(condition ->
                    condition.registerHints(generation.getRuntimeHints().reflection()));
            GeneratedMethod method = initialization
                    .getMethods()
                    .add("registerOmniPaxosConditionsCheck", builder -> generate(builder, conditions));
            initialization.addInitializer(method.toMethodReference());
        };
    }

    /** Returns the property conditions of a class or method, or none if it is excluded regardless of them. */
    private static List<BuildTimeCondition> decidingConditions(String source, ConditionAndOutcomes outcomes) {
        List<BuildTimeCondition> conditions = new ArrayList<>();
        for (ConditionAndOutcome each : outcomes) {
            boolean matched = each.getOutcome().isMatch();
            if (!dependsOnProperties(each)) {
                if (!matched) {
                    return List.of();
                }
            } else if (!isIncludedEndpoint(each)) {
                conditions.add(new BuildTimeCondition(
                        source,
                        each.getCondition().getClass().getName(),
                        matched,
                        String.valueOf(each.getOutcome().getMessage())));
            }
        }
        return List.copyOf(conditions);
    }

    /** The import filters are the conditions on classes, beans and the application type, which a build fixes. */
    private static boolean dependsOnProperties(ConditionAndOutcome evaluated) {
        return evaluated.getCondition() instanceof SpringBootCondition
                && !(evaluated.getCondition() instanceof AutoConfigurationImportFilter);
    }

    /** Spring Boot applies exposure and access again at run time, so an included endpoint can still be hidden. */
    private static boolean isIncludedEndpoint(ConditionAndOutcome evaluated) {
        return evaluated.getOutcome().isMatch()
                && evaluated.getCondition().getClass().getSimpleName().equals("OnAvailableEndpointCondition");
    }

    private static void generate(MethodSpec.Builder method, List<BuildTimeCondition> conditions) {
        CodeBlock arguments = conditions.stream()
                .map(condition -> CodeBlock.of(
                        "new $T($S, $S, $L, $S)",
                        BuildTimeCondition.class,
                        condition.source(),
                        condition.type(),
                        condition.matched(),
                        condition.message()))
                .collect(CodeBlock.joining(",\n"));
        method.addJavadoc("Registers the check that the run-time properties select the same OmniPaxos beans.")
                .addModifiers(Modifier.PRIVATE)
                .addParameter(DefaultListableBeanFactory.class, "beanFactory")
                .addParameter(ConfigurableEnvironment.class, "environment")
                .addStatement(
                        "beanFactory.registerSingleton($S, new $T(environment,\n$L))",
                        "omniPaxosBuildTimeConditionsCheck",
                        BuildTimeConditionsCheck.class,
                        arguments);
    }
}
