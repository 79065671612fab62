package io.omnipaxos.internal.spring.guard.leaderonly;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.PropertyAccessorFactory;

/** What Quartz, which an application may not have, says of its jobs. */
final class QuartzStore {

    private QuartzStore() {}

    /** Whether a call is that of a job whose runs the nodes share among themselves: then no other node makes up for it. */
    static boolean isShared(@Nullable Object[] arguments) {
        Object context = arguments.length == 1 ? arguments[0] : null;
        if (context == null || !context.getClass().getName().startsWith("org.quartz.")) {
            return false;
        }
        try {
            return Boolean.TRUE.equals(PropertyAccessorFactory.forBeanPropertyAccess(context)
                    .getPropertyValue("scheduler.metaData.jobStoreClustered"));
        } catch (BeansException notTold) {
            return false;
        }
    }
}
