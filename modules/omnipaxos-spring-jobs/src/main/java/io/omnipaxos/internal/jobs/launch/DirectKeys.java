package io.omnipaxos.internal.jobs.launch;

import io.omnipaxos.internal.jobs.NodeJobs;
import io.omnipaxos.internal.jobs.keys.KeyList;
import io.omnipaxos.internal.jobs.keys.KeyedDeclaration;
import io.omnipaxos.internal.jobs.keys.ListedKey;
import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.Assert;

/** Finds the keys for {@link DirectRuns}. It calls a supplier on the calling thread, so that it sees a test's transaction. */
final class DirectKeys {

    /** A single node gets a name at once. Only one that another node holds takes this long. */
    private static final long GRANT_SECONDS = 10;

    private final ListableBeanFactory beans;

    DirectKeys(ListableBeanFactory beans) {
        this.beans = beans;
    }

    Set<String> names() {
        return declarations().keySet();
    }

    private Map<String, KeyedDeclaration> declarations() {
        NodeJobs jobs = ContextJobs.in(beans);
        return jobs == null ? Map.of() : jobs.keyedDeclarations();
    }

    KeyedDeclaration declaration(String job) {
        KeyedDeclaration declaration = declarations().get(job);
        if (declaration == null) {
            throw new IllegalArgumentException(
                    "There is no keyed job '" + job + "'. This context runs the keyed jobs " + new TreeSet<>(names()));
        }
        return declaration;
    }

    KeyList list(String job) {
        KeyedDeclaration declaration = declaration(job);
        List<ListedKey> keys = declaration.keys().get();
        Assert.state(
                keys.size() <= declaration.limit().keys(),
                () -> declaration.limit().describe(keys.size()));
        return KeyList.NONE.next(keys, declaration.clock().millis());
    }

    /** Returns the leadership of a valid key, once this node holds it or has waited in vain. The node stays a candidate for it. */
    Leadership leadership(String job, String key) throws InterruptedException {
        requireValid(job, key);
        DynamicNames names = DynamicNames.of(beans.getBean(Leaderships.class));
        String name = KeyNames.leadership(job, key);
        Semaphore changes = new Semaphore(0);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(GRANT_SECONDS);
        try (Leaderships.Registration _ = names.watch(changed -> changes.release())) {
            Leadership leadership = names.declare(name);
            while (!LeadershipView.of(leadership).admitsWork()
                    && changes.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                // An older list of the node may have ended the candidacy.
                leadership = names.declare(name);
            }
            return leadership;
        }
    }

    private void requireValid(String job, String key) {
        KeyList list = list(job);
        KeyList.Invalid invalid = list.invalid().get(key);
        if (invalid != null) {
            throw new IllegalArgumentException(
                    "The key '" + key + "' of the job " + job + " is invalid, and would not run. " + invalid.error());
        }
        if (!list.contains(key)) {
            throw new IllegalArgumentException("The job " + job + " has no key '" + key + "'. Its supplier lists "
                    + new TreeSet<>(list.valid().keySet()));
        }
    }
}
