package io.omnipaxos.spring.guard.elsewhere;

import io.omnipaxos.spring.LeaderOnly;
import org.springframework.scheduling.annotation.Scheduled;

/** Beans of other packages inherit methods that only this one sees. */
public abstract class HiddenWork {

    @LeaderOnly
    void settle() {}

    /** Annotated by nobody, and called by Spring on every node. */
    public abstract static class Timed {

        @Scheduled(fixedDelay = 1000)
        void tick() {}
    }

    /** Which only its own class calls. */
    public abstract static class Helped {

        void helper() {}
    }
}
