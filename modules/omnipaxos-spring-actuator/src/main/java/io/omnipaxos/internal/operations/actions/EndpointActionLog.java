package io.omnipaxos.internal.operations.actions;

import java.security.Principal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.security.auth.Subject;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Logs every operation of the endpoint that is not a read, over HTTP and JMX. */
public final class EndpointActionLog implements OperationInvokerAdvisor {

    private static final EndpointId ENDPOINT = EndpointId.of("omnipaxos");

    @Override
    public OperationInvoker apply(
            EndpointId endpoint, OperationType type, OperationParameters parameters, OperationInvoker invoker) {
        if (!endpoint.equals(ENDPOINT) || type == OperationType.READ) {
            return invoker;
        }
        return context -> {
            Map<String, Object> fields = new HashMap<>(context.getArguments());
            // JMX passes null for each parameter that is left out.
            fields.values().removeIf(Objects::isNull);
            ActionLog log = new ActionLog(user(context), "the endpoint", fields);
            Optional<Object> result = log.perform(() -> Optional.ofNullable(invoker.invoke(context)));
            if (result.orElse(null) instanceof WebEndpointResponse<?> response) {
                log.answered(response.getStatus(), response.getBody());
            } else {
                log.answered(WebEndpointResponse.STATUS_OK, result.orElse(null));
            }
            return result.orElse(null);
        };
    }

    private static @Nullable Principal user(InvocationContext context) {
        Principal user = context.resolveArgument(Principal.class);
        if (user != null) {
            return user;
        }
        // Spring Boot does not pass the user of a JMX connection on.
        Subject subject = Subject.current();
        return subject == null
                ? null
                : subject.getPrincipals().stream().findFirst().orElse(null);
    }
}
