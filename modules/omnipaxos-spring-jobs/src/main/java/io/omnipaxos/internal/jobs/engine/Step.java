package io.omnipaxos.internal.jobs.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The step that a machine is taking: what its parts read, and the effects that they have asked for. */
final class Step {

    private @Nullable View view;
    private List<Effect> effects = new ArrayList<>();

    void begin(View current) {
        view = current;
    }

    View view() {
        return Objects.requireNonNull(view);
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    void change(ActiveRun run, Effect.Action action) {
        emit(new Effect.ChangeRun(run.ref(), action));
    }

    List<Effect> end() {
        List<Effect> result = effects;
        effects = new ArrayList<>();
        view = null;
        return result;
    }
}
