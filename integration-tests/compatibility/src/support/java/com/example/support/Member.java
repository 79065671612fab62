package com.example.support;

import io.omnipaxos.node.NodeStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ReflectionUtils;

/** What an operator reads from the endpoint, or asks of it. The node's bean is not API, so its class may differ between releases. */
public record Member(Object node) {

    public static Member in(ApplicationContext context) {
        return new Member(context.getBean("omniPaxosNode"));
    }

    public Optional<NodeStatus> status() {
        return ((Optional<?>) call("status")).map(NodeStatus.class::cast);
    }

    public boolean isInSync() {
        return (Boolean) call("isInSync");
    }

    public void snapshot() {
        ((CompletableFuture<?>) call("snapshot")).join();
    }

    private Object call(String method) {
        return ReflectionUtils.invokeMethod(ReflectionUtils.findMethod(node.getClass(), method), node);
    }
}
