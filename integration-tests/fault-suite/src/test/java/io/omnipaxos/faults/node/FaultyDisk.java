package io.omnipaxos.faults.node;

import static org.awaitility.Awaitility.await;

import io.omnipaxos.spring.node.StorageFactory;
import io.omnipaxos.storage.Storage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Delays the writes of the file storage while the disk is slow or stalled. */
public record FaultyDisk(Path directory) implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof StorageFactory factory ? (StorageFactory) () -> wrap(factory.open()) : bean;
    }

    private Storage wrap(Storage storage) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("write")) {
                delay();
            }
            return AopUtils.invokeJoinpointUsingReflection(storage, method, arguments);
        };
        return (Storage)
                Proxy.newProxyInstance(Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, handler);
    }

    private void delay() {
        Duration latency = Condition.SLOW_DISK.isActive(directory)
                ? Duration.ofMillis(ThreadLocalRandom.current().nextInt(500, 1_500))
                : Duration.ZERO;
        if (!latency.isZero() || Condition.STALLED_DISK.isActive(directory)) {
            await().dontCatchUncaughtExceptions()
                    .pollDelay(latency)
                    .forever()
                    .until(() -> !Condition.STALLED_DISK.isActive(directory));
        }
    }
}
