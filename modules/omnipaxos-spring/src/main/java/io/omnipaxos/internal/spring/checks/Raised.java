package io.omnipaxos.internal.spring.checks;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.context.event.ApplicationContextEvent;

/** Where application events come from. */
enum Raised {
    /** Each node raises them itself, as it starts and ends or learns of a leader. */
    BY_EVERY_NODE,
    /** They are published on one node, and nowhere else. */
    BY_ONE_NODE,
    /** Some are of the one kind, some of the other. */
    BY_EITHER;

    /** By name, as not every application has them all. */
    private static final List<String> OF_EVERY_NODE = List.of(
            ApplicationContextEvent.class.getName(),
            "org.springframework.boot.context.event.SpringApplicationEvent",
            "org.springframework.boot.availability.AvailabilityChangeEvent",
            "org.springframework.boot.web.server.context.WebServerInitializedEvent",
            "io.omnipaxos.spring.LeaderElectedEvent",
            "io.omnipaxos.spring.LeaderRevokedEvent",
            "io.omnipaxos.spring.LeaderChangedEvent",
            "io.omnipaxos.spring.NamedLeaderElectedEvent",
            "io.omnipaxos.spring.NamedLeaderRevokedEvent",
            "io.omnipaxos.spring.NamedLeaderChangedEvent");

    /** Of events that are of these types. */
    static Raised of(List<Class<?>> types) {
        List<Raised> each = types.stream().map(Raised::of).distinct().toList();
        return each.size() == 1 ? each.getFirst() : BY_EITHER;
    }

    private static Raised of(Class<?> type) {
        if (isOfEveryNode(type)) {
            return BY_EVERY_NODE;
        }
        return type.isAssignableFrom(ApplicationContextEvent.class) ? BY_EITHER : BY_ONE_NODE;
    }

    static boolean isOfEveryNode(Class<?> type) {
        return Stream.<Class<?>>iterate(type, candidate -> candidate != null, Class::getSuperclass)
                .anyMatch(candidate -> OF_EVERY_NODE.contains(candidate.getName()));
    }
}
