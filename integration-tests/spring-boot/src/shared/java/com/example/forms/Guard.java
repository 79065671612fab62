package com.example.forms;

import com.example.forms.Form.Kind;
import java.util.List;

/** The annotations of the starter that a form is combined with. */
enum Guard {
    NONE(""),
    LEADER_ONLY("@LeaderOnly"),
    FENCED("@LeaderOnly(fenced = true)"),
    EXCLUSIVE("@Exclusive"),
    FENCED_EXCLUSIVE("@Exclusive(fenced = true)"),
    FENCED_JOB("@LeaderOnly(fenced = true, job = \"job\") @Scheduled(cron = \"@yearly\")"),
    TASK("@WhileLeader");

    final String annotation;

    Guard(String annotation) {
        this.annotation = annotation;
    }

    static List<Guard> of(Kind kind) {
        return switch (kind) {
            case TRANSACTION, ASYNC -> List.of(values());
            case EVENT -> List.of(NONE, LEADER_ONLY, FENCED, EXCLUSIVE, FENCED_EXCLUSIVE);
            case SCHEDULE, MESSAGE -> List.of(NONE, LEADER_ONLY, FENCED);
        };
    }

    boolean isFenced() {
        return annotation.contains("fenced");
    }
}
