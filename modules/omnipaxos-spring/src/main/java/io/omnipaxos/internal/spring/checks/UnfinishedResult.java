package io.omnipaxos.internal.spring.checks;

import io.omnipaxos.internal.spring.async.Execution;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Finds results whose work begins or ends after the method returned, at a moment that the guard cannot know. */
final class UnfinishedResult {

    private static final Set<String> HTTP_ENTITY = Set.of("org.springframework.http.HttpEntity");

    /** By name, as all of them are optional. */
    private static final Set<String> TYPES = Set.of(
            "org.reactivestreams.Publisher",
            "java.util.concurrent.Flow$Publisher",
            "io.reactivex.rxjava3.core.Observable",
            "io.reactivex.rxjava3.core.Single",
            "io.reactivex.rxjava3.core.Maybe",
            "io.reactivex.rxjava3.core.Completable",
            "io.smallrye.mutiny.Uni",
            "kotlinx.coroutines.Job",
            "kotlinx.coroutines.flow.Flow",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    private UnfinishedResult() {}

    /**
     * What the method returns, in words, if the guard cannot tell when it is done.
     *
     * @param type the class of the bean, which may say what a type variable of an inherited method stands for
     */
    static Optional<String> of(Class<?> type, Method method) {
        ResolvableType result = ResolvableType.forMethodReturnType(method, type);
        Execution execution = Execution.of(type, method);
        if (execution == Execution.SUSPENDING && CompletionStage.class.isAssignableFrom(result.toClass())) {
            return Optional.of(ClassUtils.getShortName(result.toClass()) + " from a suspending function");
        }
        return Optional.ofNullable(find(execution.isStream() ? result.getGeneric(0) : result));
    }

    private static @Nullable String find(ResolvableType result) {
        Class<?> type = result.resolve(Object.class);
        boolean ends = CompletionStage.class.isAssignableFrom(type);
        boolean isUnfinished =
                isAny(type, TYPES) || type == Callable.class || (!ends && Future.class.isAssignableFrom(type));
        if (isUnfinished) {
            return ClassUtils.getShortName(type);
        }
        boolean isWrapper = ends || isAny(type, HTTP_ENTITY);
        return isWrapper && result.hasGenerics() ? find(result.getGeneric(0)) : null;
    }

    /** Whether the type, a superclass or an interface of it has one of these names. */
    private static boolean isAny(Class<?> type, Set<String> names) {
        return Supertypes.of(type).stream().anyMatch(each -> names.contains(each.getName()));
    }
}
