package io.omnipaxos.spring.integration;

import io.omnipaxos.internal.support.prose.Escapes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnFailedToAcquireMutexEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;

/** Publishes the events of a role, and makes its endpoints follow them even if a listener throws. */
final class RoleEvents {

    private static final Logger LOGGER = LoggerFactory.getLogger(RoleEvents.class);

    private volatile @Nullable ApplicationEventPublisher publisher;

    void setPublisher(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
    }

    /** Rethrows the failure of a listener. */
    void publish(AbstractLeaderEvent event) {
        ApplicationEventPublisher target = publisher;
        if (target == null) {
            return;
        }
        try {
            target.publishEvent(event);
        } catch (Throwable failure) {
            LOGGER.warn(
                    "A listener of {} for role '{}' threw {}, so later listeners were skipped. The endpoints of the"
                            + " role still follow the event. Catch the exception in the listener",
                    event.getClass().getSimpleName(),
                    event.getRole(),
                    Escapes.printable(failure.toString()));
            if (target instanceof ApplicationContext context) {
                notifyControllers(context, event);
            }
            throw failure;
        }
    }

    /** No endpoint depends on this event, so the failure of a listener is only logged. */
    void publishFailure(OnFailedToAcquireMutexEvent event) {
        ApplicationEventPublisher target = publisher;
        try {
            if (target != null) {
                target.publishEvent(event);
            }
        } catch (RuntimeException failure) {
            LOGGER.warn("A listener of OnFailedToAcquireMutexEvent for role '{}' failed", event.getRole(), failure);
        }
    }

    private static void notifyControllers(ApplicationContext context, AbstractLeaderEvent event) {
        for (ApplicationContext each = context; each != null; each = each.getParent()) {
            each.getBeansOfType(SmartLifecycleRoleController.class, false, false).values().stream()
                    .filter(controller -> !hasFollowed(controller, event))
                    .forEach(controller -> controller.onApplicationEvent(event));
        }
    }

    /** The controller may have received the event before the listener that failed. */
    private static boolean hasFollowed(SmartLifecycleRoleController controller, AbstractLeaderEvent event) {
        return event instanceof OnGrantedEvent
                ? controller.allEndpointsRunning(event.getRole())
                : controller.noEndpointsRunning(event.getRole());
    }
}
