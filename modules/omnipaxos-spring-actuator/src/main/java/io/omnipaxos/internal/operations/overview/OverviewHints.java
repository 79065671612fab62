package io.omnipaxos.internal.operations.overview;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/** Lets a native image write the responses. Jackson also instantiates the naming strategy of {@link StableJson} reflectively. */
public final class OverviewHints implements RuntimeHintsRegistrar {

    /** Returns the types from which all fields of the responses can be reached. */
    public static List<Class<?>> responseTypes() {
        return List.of(
                Overview.Summary.class,
                Page.class,
                JobPages.Details.class,
                CausePages.Cause.class,
                UnfinishedPages.Times.class,
                NamePages.Name.class,
                LockPages.LockPage.class,
                RunOncePages.RunOnce.class,
                Reply.Refusal.class);
    }

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        BindingReflectionHintsRegistrar binding = new BindingReflectionHintsRegistrar();
        responseTypes().forEach(type -> binding.registerReflectionHints(hints.reflection(), type));
        for (String jackson : List.of("tools.jackson", "com.fasterxml.jackson")) {
            hints.reflection()
                    .registerTypeIfPresent(
                            classLoader,
                            jackson + ".databind.PropertyNamingStrategies$LowerCamelCaseStrategy",
                            MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS);
        }
    }
}
