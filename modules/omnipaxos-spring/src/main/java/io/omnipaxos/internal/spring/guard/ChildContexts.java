package io.omnipaxos.internal.spring.guard;

import io.omnipaxos.internal.spring.guard.common.LeaderOnlyRules;
import io.omnipaxos.internal.spring.guard.common.OwnAnnotations;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Refuses leader-only methods in child contexts that were made without the auto-configuration: the guard of the parent does
 * not see their beans, which would work on every node.
 */
public final class ChildContexts implements ApplicationListener<ContextRefreshedEvent> {

    private final LeaderOnlyRules rules;
    private final ApplicationContext parent;

    /**
     * Looks at nothing yet.
     *
     * @param parent has a guard of its own
     */
    public ChildContexts(LeaderOnlyRules rules, ApplicationContext parent) {
        this.rules = rules;
        this.parent = parent;
    }

    /** Those of child contexts arrive here as well. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext child && child != parent) {
            ConfigurableListableBeanFactory beanFactory = child.getBeanFactory();
            if (beanFactory.getBeanNamesForType(LeaderOnlyPostProcessor.class, true, false).length == 0) {
                check(beanFactory, child.getDisplayName());
            }
        }
    }

    private void check(ConfigurableListableBeanFactory beanFactory, String child) {
        List<StartupFault> faults = new ArrayList<>();
        OwnAnnotations.beansIn(beanFactory).forEach((beanName, type) -> {
            if (!rules.of(type).isEmpty()) {
                faults.add(new StartupFault(
                        "The bean '" + beanName + "' of " + type.getName()
                                + " has " + rules.of(type).guard().annotation
                                + " methods, but no guard: the child context " + child
                                + " was created without the auto-configuration of OmniPaxos",
                        "Put @ImportAutoConfiguration(OmniPaxosAutoConfiguration.class) on a configuration of that context, or"
                                + " move the bean to its parent."));
            }
        });
        if (!faults.isEmpty()) {
            throw new OmniPaxosStartupException(faults);
        }
    }
}
