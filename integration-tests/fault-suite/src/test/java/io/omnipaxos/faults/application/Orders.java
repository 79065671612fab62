package io.omnipaxos.faults.application;

import io.omnipaxos.faults.history.Event.Kind;
import io.omnipaxos.service.job.RunRecord.Outcome;
import java.util.function.LongConsumer;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** Ships one order per period, whose id is the time. The listener has the annotations of a Spring Modulith listener. */
class Orders {

    private final Ledger ledger;
    private final ApplicationEventPublisher events;

    record Shipped(Job job, long id) {}

    Orders(Ledger ledger, ApplicationEventPublisher events) {
        this.ledger = ledger;
        this.events = events;
    }

    /** Calls a locked method for the current order, and records what its caller learns. */
    void request(Job job, LongConsumer method) {
        long id = Work.currentTime();
        try {
            method.accept(id);
            ledger.record(Kind.WORK_OUTCOME, job, Outcome.SUCCEEDED, id);
        } catch (RuntimeException failure) {
            LoggerFactory.getLogger(Orders.class).info("{} failed for {}: {}", job.name(), id, failure.toString());
            ledger.record(Kind.WORK_OUTCOME, job, Outcome.INTERRUPTED, id);
        }
    }

    void ship(Job job, long id) {
        ledger.perform(job, id, time -> {
            if (ledger.items(job, id).isEmpty()) {
                ledger.insert(job, id, 0);
                events.publishEvent(new Shipped(job, id));
            }
        });
    }

    @Async
    @TransactionalEventListener
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void invoice(Shipped order) {
        ledger.insert(order.job(), order.id(), 1);
    }
}
