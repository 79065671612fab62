package io.omnipaxos.internal.spring.guard;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Beans that a test has put in the place of others with {@code @MockitoBean} or {@code @TestBean}. */
public final class TestOverrides {

    private static final String PROCESSOR =
            "org.springframework.test.context.bean.override.internalBeanOverridePostProcessor";

    private TestOverrides() {}

    /**
     * Whether a bean may be one of them: it is as the test wants it, and no post-processor has seen it. The test framework
     * does not tell which ones are, so this is true of every bean with a definition in a test that replaces any.
     */
    public static boolean mayReplace(ConfigurableListableBeanFactory beanFactory, String beanName) {
        return beanFactory.containsLocalBean(PROCESSOR) && beanFactory.containsBeanDefinition(beanName);
    }
}
