package io.omnipaxos.internal.autoconfigure.members;

import io.omnipaxos.internal.spring.binding.PodName;
import java.nio.file.Path;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Adds the {@link DerivedProperties} after all other initializers, and before any condition is evaluated. */
final class PeerPatternInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        BeanDefinitionRegistryPostProcessor derivation = registry ->
                DerivedProperties.addTo(context, PodName::hostName, Pod::named, Path.of("/var/lib/omnipaxos"));
        context.addBeanFactoryPostProcessor(derivation);
    }
}
