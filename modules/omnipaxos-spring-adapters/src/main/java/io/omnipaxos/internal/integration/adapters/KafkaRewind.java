package io.omnipaxos.internal.integration.adapters;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.KafkaException;

/**
 * Advice for the error handler and the after-rollback processor of a container. When a record is returned, it moves the consumer
 * back to the unprocessed records instead of calling them: they could skip the record or send it to a dead-letter topic.
 */
final class KafkaRewind implements MethodInterceptor {

    private static final Set<String> HANDLER_METHODS =
            Set.of("handleRemaining", "handleBatch", "handleBatchAndReturnRemaining", "process", "processBatch");

    /** Set on a consumer thread from the return of a record until the seek. */
    private static final ThreadLocal<Boolean> REQUESTED = new ThreadLocal<>();

    /** Returns the exception for the listener to throw. */
    RuntimeException request() {
        REQUESTED.set(true);
        return new Returned();
    }

    void cancel() {
        REQUESTED.remove();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        String method = call.getMethod().getName();
        if (method.equals("seeksAfterHandling") && isRequested()) {
            // Makes the container pass all remaining records of the poll.
            return true;
        }
        if (!HANDLER_METHODS.contains(method)) {
            return call.proceed();
        }
        if (!isRequested() && Stream.of(call.getArguments()).noneMatch(Returned.class::isInstance)) {
            Object result = call.proceed();
            // A batch error handler calls the listener again, and the leadership may have ended meanwhile.
            if (!isRequested()) {
                return result;
            }
        }
        cancel();
        seekBack(call.getArguments());
        if (method.startsWith("process")) {
            return null;
        }
        // The container commits the offset if an error handler returns normally.
        throw new Returned();
    }

    private static boolean isRequested() {
        return REQUESTED.get() != null;
    }

    /** All handler methods take the unprocessed records and the consumer, in varying positions. */
    private static void seekBack(@Nullable Object[] arguments) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (Object argument : arguments) {
            if (argument instanceof Iterable<?> records) {
                for (Object each : records) {
                    ConsumerRecord<?, ?> record = (ConsumerRecord<?, ?>) each;
                    offsets.merge(new TopicPartition(record.topic(), record.partition()), record.offset(), Math::min);
                }
            }
        }
        for (Object argument : arguments) {
            if (argument instanceof Consumer<?, ?> consumer) {
                offsets.keySet().retainAll(consumer.assignment());
                offsets.forEach(consumer::seek);
            }
        }
    }

    private static final class Returned extends KafkaException {

        private static final long serialVersionUID = 1L;

        Returned() {
            super(MessageGate.RETURNED, Level.DEBUG, null);
        }
    }
}
