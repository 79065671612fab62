package io.omnipaxos.internal.jobs.report;

import io.omnipaxos.internal.jobs.keys.CauseSignature;
import io.omnipaxos.internal.jobs.runtime.RunError;
import io.omnipaxos.service.job.RunRecord;
import io.omnipaxos.spring.scheduling.FailureCause;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Groups failed keys by cause, in memory that does not depend on their number. */
final class CauseScan {

    private static final int MAX_KEYS = 5;

    private CauseScan() {}

    /** Returns the causes, those with the most keys first. */
    static List<FailureCause> of(Stream<FailedKey> keys) {
        Map<String, Site> sites = new HashMap<>();
        keys.forEach(key -> {
            CauseSignature cause = key.cause();
            sites.computeIfAbsent(cause.site(), site -> new Site(cause.siteId()))
                    .add(cause, key);
        });
        return sites.values().stream()
                .flatMap(Site::groups)
                .map(Group::describe)
                .sorted(Comparator.comparingInt(FailureCause::count).reversed().thenComparing(FailureCause::id))
                .toList();
    }

    private static final class Site {

        private final Group all;
        private final Map<String, Group> wordings = new HashMap<>();

        Site(String id) {
            this.all = new Group(id);
        }

        void add(CauseSignature cause, FailedKey key) {
            all.add(key);
            if (!hasVariableText()) {
                wordings.computeIfAbsent(cause.wording(), wording -> new Group(cause.id()))
                        .add(key);
            }
        }

        private boolean hasVariableText() {
            return wordings.size() > CauseSignature.MAX_WORDINGS;
        }

        Stream<Group> groups() {
            return hasVariableText() ? Stream.of(all) : wordings.values().stream();
        }
    }

    private static final class Group {

        private final String id;
        private final TreeMap<String, FailedKey> first = new TreeMap<>();
        private int count;

        Group(String id) {
            this.id = id;
        }

        void add(FailedKey key) {
            count++;
            first.put(key.key(), key);
            if (first.size() > MAX_KEYS) {
                first.pollLastEntry();
            }
        }

        FailureCause describe() {
            FailedKey example = first.firstEntry().getValue();
            List<String> keys = List.copyOf(first.keySet());
            RunRecord run = example.run();
            if (run == null || run.error() == null) {
                return new FailureCause(id, example.reason(), count, keys, null, List.of(), null);
            }
            RunError error = RunError.parse(run.error());
            return new FailureCause(
                    id, example.reason(), count, keys, error.description(), error.frames(), error.traceId());
        }
    }
}
