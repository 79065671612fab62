package io.omnipaxos.spring.test;

import io.omnipaxos.internal.spring.callback.CallbackPostProcessor;
import io.omnipaxos.internal.spring.guard.LeaderOnlyPostProcessor;
import io.omnipaxos.internal.spring.guard.LeaderOnlyVerifier;
import io.omnipaxos.spring.Exclusive;
import io.omnipaxos.spring.LeaderOnly;
import io.omnipaxos.spring.OnLeaderChanged;
import io.omnipaxos.spring.OnLeaderElected;
import io.omnipaxos.spring.OnLeaderRevoked;
import io.omnipaxos.spring.WhileLeader;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.filter.AssignableTypeFilter;
import org.springframework.core.type.filter.TypeFilter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds leadership and lock annotations that have no effect because their class is not a bean or the bean has no proxy.
 * Startup checks cannot find them, because they see only beans.
 */
public final class LeadershipAnnotations {

    private static final List<Class<? extends Annotation>> GUARDS = List.of(LeaderOnly.class, Exclusive.class);
    private static final List<Class<? extends Annotation>> CALLBACKS =
            List.of(OnLeaderElected.class, OnLeaderRevoked.class, OnLeaderChanged.class, WhileLeader.class);

    private final ConfigurableListableBeanFactory beanFactory;
    private final List<String> faults = new ArrayList<>();

    private LeadershipAnnotations(ConfigurableListableBeanFactory beanFactory) {
        this.beanFactory = beanFactory;
    }

    /**
     * Checks all classes in the given packages and their subpackages, including test classes. Use the same profiles as
     * production: a class that is a bean only in another profile is reported.
     *
     * @param basePackages at least one package, such as {@code "com.example"}
     * @throws AssertionError if any annotation has no effect, listing each one with its fix, or if the packages contain
     *     no classes
     */
    public static void assertServed(ConfigurableApplicationContext context, String... basePackages) {
        if (basePackages.length == 0) {
            throw new IllegalArgumentException("name the packages to look at, \"com.example\" for example");
        }
        LeadershipAnnotations search = new LeadershipAnnotations(context.getBeanFactory());
        ClassLoader loader = context.getClassLoader();
        Set<Class<?>> annotated = classes(loader, basePackages);
        if (annotated.isEmpty() && isEmpty(basePackages)) {
            throw new AssertionError(
                    "there is no class in " + String.join(", ", basePackages) + ": is the name right?");
        }
        annotated.forEach(search::check);
        if (!search.faults.isEmpty()) {
            throw new AssertionError("annotations that have no effect:\n- " + String.join("\n- ", search.faults));
        }
    }

    /** Those that carry annotations, and the classes that inherit them. */
    private static Set<Class<?>> classes(@Nullable ClassLoader loader, String... basePackages) {
        Scanner annotated = new Scanner();
        annotated.addIncludeFilter((reader, factory) -> isAnnotated(reader.getAnnotationMetadata()));
        Set<Class<?>> found = new TreeSet<>(Comparator.comparing(Class::getName));
        found.addAll(annotated.classes(loader, basePackages));
        if (!found.isEmpty()) {
            Scanner heirs = new Scanner();
            found.forEach(type -> heirs.addIncludeFilter(new AssignableTypeFilter(type)));
            found.addAll(heirs.classes(loader, basePackages));
        }
        return found;
    }

    private static boolean isEmpty(String... basePackages) {
        Scanner all = new Scanner();
        all.addIncludeFilter((reader, factory) -> true);
        return Stream.of(basePackages)
                .allMatch(
                        basePackage -> all.findCandidateComponents(basePackage).isEmpty());
    }

    private static boolean isAnnotated(AnnotationMetadata type) {
        return !type.isAnnotation()
                && (type.isAnnotated(LeaderOnly.class.getName())
                        || Stream.concat(GUARDS.stream(), CALLBACKS.stream())
                                .anyMatch(annotation -> type.hasAnnotatedMethods(annotation.getName())));
    }

    private void check(Class<?> type) {
        List<String> beanNames = beansOf(type);
        if (beanNames.isEmpty()) {
            faults.add(words(type)
                    + ", but is not a bean of this context: make it one, with @Component or a @Bean method, and do"
                    + " not call the constructor; or hand the work to Leadership.run(token -> ...)");
            return;
        }
        if (GUARDS.stream().anyMatch(guard -> carries(type, guard))) {
            beanNames.stream()
                    .filter(name -> !isGuarded(name))
                    .forEach(name -> faults.add(words(type) + ", but its bean '" + name
                            + "' has no proxy: let Spring create it, in a context with the"
                            + " auto-configuration of OmniPaxos"));
        }
        if (CALLBACKS.stream().anyMatch(callback -> carries(type, callback))
                && isMissing(CallbackPostProcessor.class)) {
            faults.add(
                    words(type) + ", but it is never called: this context lacks the auto-configuration of OmniPaxos");
        }
    }

    /** Of an abstract class or an interface, those of what extends it. */
    private List<String> beansOf(Class<?> type) {
        return Stream.of(beanFactory.getBeanNamesForType(Object.class, true, false))
                .filter(name -> {
                    Class<?> target = AutoProxyUtils.determineTargetClass(beanFactory, name);
                    return target != null && type.isAssignableFrom(ClassUtils.getUserClass(target));
                })
                .toList();
    }

    private boolean isGuarded(String beanName) {
        Object bean = beanFactory.getSingleton(beanName);
        return (bean == null || bean instanceof FactoryBean)
                ? !isMissing(LeaderOnlyPostProcessor.class)
                : LeaderOnlyVerifier.isGuarded(bean);
    }

    private boolean isMissing(Class<?> infrastructure) {
        return beanFactory.getBeanNamesForType(infrastructure, true, false).length == 0;
    }

    private static String words(Class<?> type) {
        List<String> annotations = Stream.concat(GUARDS.stream(), CALLBACKS.stream())
                .filter(annotation -> carries(type, annotation))
                .map(annotation -> "@" + annotation.getSimpleName())
                .toList();
        return type.getName() + " has " + String.join(" and ", annotations);
    }

    private static boolean carries(Class<?> type, Class<? extends Annotation> annotation) {
        return MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY).isPresent(annotation)
                || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                        .anyMatch(method -> MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
                                .isPresent(annotation));
    }

    /** Finds classes whatever they are: interfaces, abstract and inner ones as well, and those of any profile. */
    private static final class Scanner extends ClassPathScanningCandidateComponentProvider {

        private final List<TypeFilter> filters = new ArrayList<>();

        Scanner() {
            super(false);
        }

        @Override
        public void addIncludeFilter(TypeFilter filter) {
            filters.add(filter);
            // An index of components has only those of the usual filters.
            super.addIncludeFilter(filter);
        }

        @Override
        protected boolean isCandidateComponent(MetadataReader reader) throws IOException {
            for (TypeFilter filter : filters) {
                if (filter.match(reader, getMetadataReaderFactory())) {
                    return true;
                }
            }
            return false;
        }

        @Override
        protected boolean isCandidateComponent(AnnotatedBeanDefinition definition) {
            return true;
        }

        List<Class<?>> classes(@Nullable ClassLoader loader, String... basePackages) {
            List<Class<?>> classes = new ArrayList<>();
            for (String basePackage : basePackages) {
                for (BeanDefinition definition : findCandidateComponents(basePackage)) {
                    String name = definition.getBeanClassName();
                    if (name != null) {
                        classes.add(ClassUtils.resolveClassName(name, loader));
                    }
                }
            }
            return classes;
        }
    }
}
