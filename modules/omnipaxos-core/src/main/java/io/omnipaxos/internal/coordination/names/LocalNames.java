package io.omnipaxos.internal.coordination.names;

import io.omnipaxos.internal.coordination.session.CoordinationSettings;
import io.omnipaxos.internal.service.session.NameTable.Assignment;
import io.omnipaxos.internal.support.keys.DynamicNames;
import io.omnipaxos.internal.support.keys.KeyNames;
import io.omnipaxos.leadership.Fence;
import io.omnipaxos.leadership.Leader;
import io.omnipaxos.leadership.Leadership;
import io.omnipaxos.leadership.LeadershipListener;
import io.omnipaxos.leadership.Leaderships;
import io.omnipaxos.leadership.NameStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** What the application and keyed jobs see of {@link Names}. It checks the arguments and takes the monitor. Thread-safe. */
public final class LocalNames implements Leaderships, DynamicNames {

    private final Names names;
    private final CoordinationSettings settings;
    private final Object monitor;

    public LocalNames(Names names, CoordinationSettings settings) {
        this.names = names;
        this.settings = settings;
        this.monitor = names.monitor;
    }

    @Override
    public Leadership get(String name) {
        return declareOrdinary(name).leadership;
    }

    private NamedLeadership declareOrdinary(String name) {
        if (KeyNames.isInternal(name)) {
            throw new IllegalArgumentException("Cannot declare leadership '" + name + "': names that begin with '"
                    + KeyNames.PREFIX + "' are reserved for keyed jobs");
        }
        NamedLeadership known = names.find(name);
        if (known != null) {
            return known;
        }
        if (name.isBlank() || name.length() > settings.maxKeyLength()) {
            throw new IllegalArgumentException(
                    "The name of a leadership must not be blank or longer than " + settings.maxKeyLength()
                            + " characters, but has " + name.strip().length());
        }
        synchronized (monitor) {
            if (names.find(name) == null && names.ordinary().size() >= settings.maxNames()) {
                throw new IllegalStateException("Cannot declare leadership '" + name
                        + "': this node has reached its limit of " + settings.maxNames()
                        + " names. Use locks for keys that are known only at run time");
            }
            return names.declare(name);
        }
    }

    @Override
    public Registration addListener(String name, LeadershipListener listener) {
        synchronized (monitor) {
            return declareOrdinary(name).wake().addListener(Objects.requireNonNull(listener));
        }
    }

    @Override
    public void withdraw(String name) {
        setWithdrawn(name, true);
    }

    @Override
    public void reinstate(String name) {
        setWithdrawn(name, false);
    }

    private void setWithdrawn(String name, boolean isWithdrawn) {
        synchronized (monitor) {
            if (names.candidacies.setWithdrawn(declareOrdinary(name).name, isWithdrawn)) {
                names.changed(name);
            }
        }
    }

    @Override
    public Optional<Leadership> find(String name) {
        return Optional.ofNullable(names.find(name)).map(known -> known.leadership);
    }

    @Override
    public Optional<Leader> leader(String name) {
        NamedLeadership known = names.find(name);
        return known != null ? known.leadership.leader() : holder(name).filter(leader -> leader.pid() != names.pid());
    }

    @Override
    public List<NameStatus> status() {
        synchronized (monitor) {
            Set<String> all = new TreeSet<>(names.ordinary());
            all.addAll(names.holdings.assignments(Holdings.ORDINARY).keySet());
            return all.stream().map(this::status).toList();
        }
    }

    private NameStatus status(String name) {
        Leader holder = names.holder(name);
        NamedLeadership own = names.find(name);
        return new NameStatus(
                name,
                holder == null ? null : holder.pid(),
                holder == null ? 0 : holder.ballot().n(),
                names.table().candidates(name).keySet().stream()
                        .map(names::pidOf)
                        .distinct()
                        .sorted()
                        .toList(),
                own != null,
                own != null && own.wake().admitsWork(),
                own == null ? List.of() : own.runningWork());
    }

    @Override
    public Optional<Fence> currentFence() {
        return names.fences.innermost();
    }

    @Override
    public Optional<String> currentName() {
        return names.fences.innermostName();
    }

    @Override
    public Leadership declare(String name) {
        synchronized (monitor) {
            return names.declare(requireInternal(name)).leadership;
        }
    }

    @Override
    public void undeclare(String name) {
        synchronized (monitor) {
            names.undeclare(requireInternal(name));
        }
    }

    private static String requireInternal(String name) {
        if (!KeyNames.isInternal(name)) {
            throw new IllegalArgumentException("'" + name + "' is not an internal name");
        }
        return name;
    }

    @Override
    public boolean hasCandidates(String name) {
        synchronized (monitor) {
            return names.table().assignment(name) != null;
        }
    }

    @Override
    public Optional<Leader> holder(String name) {
        synchronized (monitor) {
            return Optional.ofNullable(names.holder(name));
        }
    }

    @Override
    public boolean isLive(long token, LongPredicate holders) {
        long pid;
        synchronized (monitor) {
            Assignment assignment = names.isAttached() ? names.table().withToken(token) : null;
            if (assignment == null) {
                return false;
            }
            pid = names.pidOf(assignment.session());
        }
        return holders.test(pid);
    }

    @Override
    public Registration watch(Consumer<String> listener) {
        return names.watchers.add(listener);
    }
}
