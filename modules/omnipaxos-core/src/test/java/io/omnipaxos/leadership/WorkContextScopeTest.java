package io.omnipaxos.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Scopes that close on another thread or out of order, as those of coroutines do. */
class WorkContextScopeTest {

    private final WorkContext.Key<String> key = new WorkContext.Key<>();

    @Test
    void aScopeThatClosesElsewhereLeavesItsThreadAndSparesTheOther() {
        Admission.Scope scope = key.bind("first");

        String ofOther = CompletableFuture.supplyAsync(() -> {
                    Admission.Scope own = key.bind("other");
                    scope.close();
                    String value = key.get();
                    own.close();
                    return value;
                })
                .join();

        assertThat(ofOther).isEqualTo("other");
        assertThat(WorkContext.current().isEmpty()).isTrue();
    }

    @Test
    void anInnerScopeDoesNotBringAClosedOneBack() {
        Admission.Scope outer = key.bind("outer");
        Admission.Scope inner = key.bind("inner");
        Admission.Scope replaced = WorkContext.empty().bind();

        CompletableFuture.runAsync(outer::close).join();
        replaced.close();
        assertThat(key.get()).isEqualTo("inner");
        inner.close();

        assertThat(key.get()).isNull();
    }

    @Test
    void aWholeContextEndsWithTheOneThatEnclosesItAndSparesLaterOnes() {
        Admission.Scope own = key.bind("work");
        WorkContext work = WorkContext.current();
        own.close();
        Admission.Scope outer = work.bind();
        Admission.Scope inner = work.bind();

        outer.close();
        String suspended = key.get();
        Admission.Scope resumed = work.bind();
        inner.close();
        String afterwards = key.get();
        resumed.close();

        assertThat(suspended).isNull();
        assertThat(afterwards).isEqualTo("work");
        assertThat(key.get()).isNull();
    }

    @Test
    void theEmptyContextEndsAScopeThatWasLeftOpenWithinIt() {
        try (Admission.Scope _ = WorkContext.empty().bind()) {
            Admission.Scope _ = key.bind("left open");
        }

        assertThat(WorkContext.current().isEmpty()).isTrue();
    }

    @Test
    void aWholeContextThatClosesElsewhereIsRestoredOnItsThread() {
        Admission.Scope own = key.bind("own");
        Admission.Scope replaced = WorkContext.empty().bind();

        String ofOther = CompletableFuture.supplyAsync(() -> {
                    replaced.close();
                    return key.get();
                })
                .join();
        String restored = key.get();
        own.close();

        assertThat(ofOther).isNull();
        assertThat(restored).isEqualTo("own");
    }
}
