package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.spring.actuate.ActionDescription;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Rejects an action with a field that none has. Left out in silence, a misspelt guard would protect nothing. */
public final class ActionFields implements OperationInvokerAdvisor {

    private static final EndpointId ENDPOINT = EndpointId.of("omnipaxos");

    @Override
    public OperationInvoker apply(
            EndpointId endpoint, OperationType type, OperationParameters parameters, OperationInvoker invoker) {
        if (!endpoint.equals(ENDPOINT) || type != OperationType.WRITE) {
            return invoker;
        }
        Set<String> known =
                parameters.stream().map(OperationParameter::getName).collect(Collectors.toCollection(TreeSet::new));
        return context -> {
            String unknown = unknown(context, known);
            return unknown == null ? invoker.invoke(context) : refused(context, unknown, known);
        };
    }

    private static @Nullable String unknown(InvocationContext context, Set<String> known) {
        return context.getArguments().keySet().stream()
                .filter(name -> !known.contains(name))
                .findFirst()
                .orElse(null);
    }

    private static WebEndpointResponse<ActionDescription> refused(
            InvocationContext context, String unknown, Set<String> known) {
        Object action = context.getArguments().get("action");
        return new WebEndpointResponse<>(
                ActionDescription.refused(
                        action == null ? null : ActionParameters.shortened(action.toString()),
                        "there is no field '" + ActionParameters.shortened(unknown)
                                + "', nothing was done; write one of " + String.join(", ", known),
                        null),
                WebEndpointResponse.STATUS_BAD_REQUEST);
    }
}
