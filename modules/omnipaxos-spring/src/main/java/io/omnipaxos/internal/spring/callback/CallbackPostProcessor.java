package io.omnipaxos.internal.spring.callback;

import io.omnipaxos.internal.spring.call.CallFencing;
import io.omnipaxos.internal.spring.guard.TestOverrides;
import io.omnipaxos.internal.spring.names.LeadershipNames;
import io.omnipaxos.internal.spring.work.LeaderTasks;
import io.omnipaxos.internal.spring.work.OverdueCallbacks;
import io.omnipaxos.internal.spring.work.Preparations;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;

/**
 * Finds the callbacks of each singleton when it is made, and takes them back when it is destroyed: the node may be one of a
 * parent context and live on. Not ordered, so that it sees the bean with its proxy.
 *
 * <p>Looks up no bean before all singletons are there, as a look-up in the middle makes others too early. Then it registers
 * what it has found, and what was made before this processor.
 *
 * <p>Infrastructure, as otherwise Spring makes all advisors of the application to see whether one is for this processor, and
 * warns that they are made too early.
 */
public final class CallbackPostProcessor
        implements DestructionAwareBeanPostProcessor,
                SmartInitializingSingleton,
                BeanFactoryAware,
                DisposableBean,
                AopInfrastructureBean {

    private final Supplier<LeadershipCallbacks> registry;

    /** Those of beans that were made before all singletons were there; null from then on. */
    private @Nullable List<List<Callback>> found = new ArrayList<>();

    /** Nobody tells when these are destroyed. */
    private final List<Object> missed = new ArrayList<>();

    private @Nullable ConfigurableListableBeanFactory beanFactory;

    /**
     * Makes the processor.
     *
     * @param registry asked when all singletons are there
     */
    public CallbackPostProcessor(Supplier<LeadershipCallbacks> registry) {
        this.registry = registry;
    }

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        this.beanFactory = (ConfigurableListableBeanFactory) beanFactory;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        List<Callback> callbacks = callbacksOf(bean, beanName);
        if (!callbacks.isEmpty() && !keep(callbacks)) {
            register(callbacks);
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        findMissed();
        registry.get()
                .prepare(
                        beanFactory().getBeanProvider(OverdueCallbacks.class, false).stream()
                                .findFirst()
                                .orElseGet(OverdueCallbacks::new),
                        Preparations.of(beanFactory()),
                        beanFactory());
        List<List<Callback>> all;
        synchronized (this) {
            all = found == null ? List.of() : found;
            found = null;
        }
        all.forEach(this::register);
    }

    private void register(List<Callback> ofBean) {
        LeadershipNames names = new LeadershipNames(beanFactory());
        ofBean.stream()
                .collect(Collectors.groupingBy(callback -> names.require(callback.name(), callback.toString())))
                .forEach((name, callbacks) -> register(registry.get().of(name), callbacks));
    }

    private void register(LeadershipCallbacks ofLeadership, List<Callback> callbacks) {
        for (Callback callback : callbacks) {
            if (callback.kind() == CallbackKind.TASK) {
                ofLeadership
                        .tasks()
                        .declare(callback, beanFactory().getBean(LeaderTasks.class), CallFencing.of(beanFactory()));
            }
        }
        ofLeadership.register(callbacks);
    }

    /**
     * What advisors and other post-processors use is made before this one, and what a factory makes may not be made at all,
     * as nobody else asks for it.
     */
    private void findMissed() {
        ConfigurableListableBeanFactory factory = beanFactory();
        for (String beanName : factory.getSingletonNames()) {
            Object bean = factory.getSingleton(beanName);
            if (bean == null || TestOverrides.mayReplace(factory, beanName)) {
                continue;
            }
            List<Callback> callbacks = callbacksOf(bean, beanName);
            if (!callbacks.isEmpty() && !isKept(bean)) {
                keep(callbacks);
                missed.add(bean);
            }
            if (bean instanceof FactoryBean<?> maker && isToBeMade(maker, beanName)) {
                factory.getBean(beanName);
            }
        }
    }

    private boolean isToBeMade(FactoryBean<?> maker, String beanName) {
        Class<?> type = maker.getObjectType();
        return type != null
                && !CallbackMethods.of(type).isEmpty()
                && maker.isSingleton()
                && !(beanFactory().containsBeanDefinition(beanName)
                        && beanFactory().getMergedBeanDefinition(beanName).isLazyInit());
    }

    private synchronized boolean keep(List<Callback> callbacks) {
        return found != null && found.add(callbacks);
    }

    private synchronized boolean isKept(Object bean) {
        return found != null
                && found.stream().anyMatch(ofBean -> ofBean.getFirst().isOf(bean));
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return !CallbackMethods.of(AopProxyUtils.ultimateTargetClass(bean)).isEmpty();
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        synchronized (this) {
            if (found != null) {
                found.removeIf(ofBean -> ofBean.getFirst().isOf(bean));
                return;
            }
        }
        registry.get().unregister(bean);
    }

    @Override
    public void destroy() {
        missed.forEach(bean -> registry.get().unregister(bean));
    }

    private List<Callback> callbacksOf(Object bean, String beanName) {
        if (bean instanceof AopInfrastructureBean) {
            return List.of();
        }
        CallbackMethods methods = CallbackMethods.of(AopProxyUtils.ultimateTargetClass(bean));
        if (methods.isEmpty() || !isSingleton(bean, beanName)) {
            return List.of();
        }
        List<StartupFault> faults = methods.faults();
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults);
        }
        List<Callback> callbacks = new ArrayList<>();
        methods.kinds()
                .forEach((method, kinds) ->
                        kinds.forEach(kind -> callbacks.add(Callback.of(kind, beanName, bean, method))));
        return List.copyOf(callbacks);
    }

    /**
     * Asks the definition, as {@code isSingleton} of the bean factory would make a {@link FactoryBean}, which may be the
     * very bean that is being made. Inner beans have no definition of their own in the bean factory.
     */
    @SuppressWarnings("ReferenceEquality")
    private boolean isSingleton(Object bean, String beanName) {
        ConfigurableListableBeanFactory factory = beanFactory();
        if (factory.containsBeanDefinition(beanName)
                && !factory.getMergedBeanDefinition(beanName).isSingleton()) {
            return false;
        }
        Object singleton = factory.containsSingleton(beanName) ? factory.getSingleton(beanName) : bean;
        boolean isProduct = singleton != bean;
        return !isProduct || !(singleton instanceof FactoryBean<?> maker) || maker.isSingleton();
    }

    private ConfigurableListableBeanFactory beanFactory() {
        if (beanFactory == null) {
            throw new IllegalStateException("there is no bean factory yet");
        }
        return beanFactory;
    }
}
