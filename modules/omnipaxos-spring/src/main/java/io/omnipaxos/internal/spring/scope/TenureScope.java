package io.omnipaxos.internal.spring.scope;

import io.omnipaxos.internal.leadership.tenure.LeadershipView;
import io.omnipaxos.internal.spring.call.Suspensions;
import io.omnipaxos.internal.spring.node.NoCoordination;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Admission;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.LeaseState;
import io.omnipaxos.leadership.NotLeaderException;
import io.omnipaxos.leadership.Tenure;
import io.omnipaxos.leadership.WorkContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.Scope;

/**
 * Keeps the beans of {@link io.omnipaxos.spring.LeadershipScope}. A thread gets those of the leadership that it works for:
 * the one that admitted its work, or the one whose callback it runs. Safe for use by any thread.
 *
 * <p>The registered scope keeps the beans of the cluster's leadership, and holds one further instance for each name.
 */
public final class TenureScope implements Scope, DisposableBean {

    /** The name of the scope. */
    public static final String NAME = "leadership";

    private final Supplier<Leadership> leadership;

    private final Supplier<Leaderships> leaderships;
    private final Map<String, TenureScope> named = new ConcurrentHashMap<>();

    /** Shared with the scopes of names. Not static: two contexts in one process must not see each other's callbacks. */
    private final ThreadLocal<@Nullable CalledBack> calledBack;

    private record CalledBack(TenureScope scope, Tenure tenure) {}

    /** Where the bean belongs that this thread makes: what its work belongs to may be over before it is finished. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable TenureBeans> making = new ThreadLocal<>();

    /** From the oldest leadership whose work may still run to the present one. */
    private final Deque<Entry> entries = new ArrayDeque<>();

    /** Work of a leadership up to this one makes no new beans: that leadership was over before. */
    private long lastEnded;

    /**
     * Makes a scope without beans.
     *
     * @param leadership asked for the token of the running work
     */
    public TenureScope(Supplier<Leadership> leadership) {
        this(leadership, () -> new NoCoordination("this scope has no named leaderships"));
    }

    /** Creates a scope that also serves named leaderships. */
    public TenureScope(Supplier<Leadership> leadership, Supplier<Leaderships> leaderships) {
        this(leadership, leaderships, new ThreadLocal<>());
    }

    private TenureScope(
            Supplier<Leadership> leadership,
            Supplier<Leaderships> leaderships,
            ThreadLocal<@Nullable CalledBack> calledBack) {
        this.leadership = leadership;
        this.leaderships = leaderships;
        this.calledBack = calledBack;
    }

    /** Looks up the named leaderships now, because no bean can be looked up while the context closes. */
    public void prepare() {
        Objects.requireNonNull(leaderships.get().currentFence());
    }

    /** Returns the scope of a declared name. */
    public TenureScope of(String leadershipName) {
        return named.computeIfAbsent(
                leadershipName, added -> new TenureScope(() -> leaderships.get().get(added), leaderships, calledBack));
    }

    /** Returns the leadership whose beans this scope keeps. */
    public Leadership leadership() {
        return leadership.get();
    }

    /**
     * A leadership begins: with no beans, also where it is resumed with the token of an earlier one, unless its work has begun
     * already and has those of before.
     */
    public synchronized void begin(Tenure tenure) {
        Entry last = entries.peekLast();
        boolean isUsed = last != null && last.token == tenure.fencingToken() && (!last.revoked || last.resumed);
        if (last != null && isUsed) {
            last.revoked = false;
            last.resumed = false;
        } else {
            entries.addLast(new Entry(tenure.fencingToken()));
        }
    }

    /** A leadership is over; its work may still run. */
    public synchronized void revoke(Tenure tenure) {
        for (Entry entry : entries) {
            if (entry.token == tenure.fencingToken()) {
                entry.revoked = true;
                // It may have come back before its end is told, and work have begun that has these beans.
                entry.resumed = entry == entries.peekLast() && isPresent(entry.token);
            }
        }
    }

    /** The work of a leadership has ended as well: its beans are destroyed. */
    public void end(Tenure tenure) {
        List<Entry> ended = new ArrayList<>();
        synchronized (this) {
            lastEnded = Math.max(lastEnded, tenure.fencingToken());
            // Those before it are over all the more.
            while (!entries.isEmpty()
                    && (entries.getFirst().revoked || entries.getFirst().token < tenure.fencingToken())
                    && !entries.getFirst().resumed
                    && entries.getFirst().token <= tenure.fencingToken()) {
                ended.add(entries.removeFirst());
            }
        }
        ended.forEach(entry -> entry.beans.end());
    }

    /** Runs a callback of a leadership, which gets the beans of that one. */
    public void within(Tenure tenure, Runnable callback) {
        calledBack.set(new CalledBack(this, tenure));
        try {
            callback.run();
        } finally {
            calledBack.remove();
        }
    }

    @Override
    public Object get(String name, ObjectFactory<?> factory) {
        TenureBeans beans = beans(name);
        return beans.get(name, () -> make(beans, factory));
    }

    private Object make(TenureBeans beans, ObjectFactory<?> factory) {
        TenureBeans outer = making.get();
        making.set(beans);
        try {
            return factory.getObject();
        } finally {
            if (outer == null) {
                making.remove();
            } else {
                making.set(outer);
            }
        }
    }

    @Override
    public @Nullable Object remove(String name) {
        return beans(name).remove(name);
    }

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {
        TenureBeans beans = making.get();
        (beans != null ? beans : beans(name)).register(name, callback);
    }

    @Override
    public @Nullable String getConversationId() {
        CalledBack callback = calledBack.get();
        return callback == null ? null : String.valueOf(callback.tenure().fencingToken());
    }

    /** The context is closed: nothing of any leadership is left. */
    @Override
    public void destroy() {
        List<Entry> all;
        synchronized (this) {
            all = List.copyOf(entries);
            entries.clear();
            lastEnded = Long.MAX_VALUE;
        }
        all.forEach(entry -> entry.beans.end());
        named.values().forEach(TenureScope::destroy);
    }

    private TenureBeans beans(String name) {
        Optional<String> ofKey = leaderships.get().currentName().filter(KeyNames::isInternal);
        if (ofKey.isPresent()) {
            throw new IllegalStateException(
                    "bean '" + shown(name) + "' is leadership-scoped, so the keyed job "
                            + KeyNames.placementOf(ofKey.get())
                            + " cannot use it: its keys run on all nodes. Make the bean a singleton, or create the object in the handler");
        }
        TenureScope scope = scopeOfCaller();
        long token = scope.tokenOfWork(name);
        // Work that has outlasted its beans in an outage gets new ones after the resumption.
        Suspensions.await(() -> scope.lacksBeans(token) ? scope.leadership().leaseState(token) : LeaseState.HELD);
        return scope.of(token, name);
    }

    private synchronized boolean lacksBeans(long token) {
        return token <= lastEnded && entries.stream().noneMatch(entry -> entry.token == token);
    }

    /** The innermost leadership that the thread works for, or else the one whose callback it runs. */
    private TenureScope scopeOfCaller() {
        Optional<String> name = leaderships.get().currentName();
        if (name.isPresent()) {
            return of(name.get());
        }
        CalledBack callback = calledBack.get();
        return callback == null || leadership.get().findFencingToken().isPresent() ? this : callback.scope();
    }

    private @Nullable Tenure tenureOfCallback() {
        CalledBack callback = calledBack.get();
        return callback != null && callback.scope() == this ? callback.tenure() : null;
    }

    /** Work that a slow callback begins may be of a later leadership. */
    private long tokenOfWork(String name) {
        try {
            return leadership.get().fencingToken();
        } catch (NotLeaderException outside) {
            Tenure tenure = tenureOfCallback();
            if (tenure != null) {
                return tenure.fencingToken();
            }
            NotLeaderException refusal = new NotLeaderException(
                    "bean '" + shown(name)
                            + "' is leadership-scoped: use it within leader-only work or a leadership callback ("
                            + outside.getMessage() + ")",
                    outside.leader().orElse(null));
            refusal.initCause(outside);
            throw refusal;
        }
    }

    /** Work may be admitted before the beginning of its leadership was told. */
    private synchronized TenureBeans of(long token, String name) {
        for (Entry entry : entries.reversed()) {
            if (entry.token == token) {
                // The end of the former leadership may yet have to be told.
                entry.resumed |= entry.revoked && tenureOfCallback() == null && isPresent(token);
                return entry.beans;
            }
        }
        if (token <= lastEnded && !isPresent(token)) {
            throw new NotLeaderException(
                    "bean '" + shown(name) + "' belonged to the leadership with token " + token + ", which has ended",
                    null);
        }
        Entry entry = new Entry(token);
        entries.addLast(entry);
        return entry.beans;
    }

    /** Checks outside the caller's work, which may belong to another name or to an earlier start of the node. */
    private boolean isPresent(long token) {
        try (Admission.Scope _ = WorkContext.empty().bind()) {
            return LeadershipView.of(leadership.get()).admitsWork(token);
        } catch (BeansException ending) {
            return false;
        }
    }

    /** As it was declared: what is behind a scoped proxy has a name of its own. */
    static String shown(String name) {
        return ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
    }

    private static final class Entry {

        private final long token;
        private final TenureBeans beans;
        private boolean revoked;
        /** Whether work of a leadership with the same token has these beans since. */
        private boolean resumed;

        Entry(long token) {
            this.token = token;
            this.beans = new TenureBeans(token);
        }
    }
}
