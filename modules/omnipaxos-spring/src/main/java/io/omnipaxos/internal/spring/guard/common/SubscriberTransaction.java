package io.omnipaxos.internal.spring.guard.common;

import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** The reactive transaction of a subscriber. Loaded only with Spring's transaction support. */
final class SubscriberTransaction {

    private SubscriberTransaction() {}

    /** Makes a call last until its subscriber's writing transaction has completed, if there is one. */
    static void join(GuardedCall call, ContextView subscriber) {
        subscriber.<TransactionContext>getOrEmpty(TransactionContext.class).ifPresent(context -> {
            TransactionSynchronizationManager transaction = new TransactionSynchronizationManager(context);
            if (transaction.isSynchronizationActive()
                    && transaction.isActualTransactionActive()
                    && !transaction.isCurrentTransactionReadOnly()) {
                call.joinTransaction(context, end -> {
                    transaction.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public Mono<Void> beforeCommit(boolean readOnly) {
                            return Mono.fromRunnable(call::verifyCommit);
                        }

                        @Override
                        public Mono<Void> afterCompletion(int status) {
                            return Mono.fromRunnable(end);
                        }
                    });
                    return true;
                });
            }
        });
    }
}
