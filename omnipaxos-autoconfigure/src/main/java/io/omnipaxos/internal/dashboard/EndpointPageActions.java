package io.omnipaxos.internal.dashboard;

import io.omnipaxos.spring.actuate.ActionDescription;
import io.omnipaxos.spring.actuate.OmniPaxosEndpoint;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.http.ResponseEntity;

/** The actions of an endpoint with write access. */
public class EndpointPageActions implements PageActions, SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(EndpointPageActions.class);

    private final OmniPaxosEndpoint endpoint;
    private final @Nullable Boolean direct;
    private final Supplier<@Nullable String> path;

    /**
     * @param direct the opt-in, or null if the property is not set
     * @param path supplies the endpoint's path on the application's port, or null if it has none
     */
    public EndpointPageActions(OmniPaxosEndpoint endpoint, @Nullable Boolean direct, Supplier<@Nullable String> path) {
        this.endpoint = endpoint;
        this.direct = direct;
        this.path = path;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (direct == null && !isAvailable()) {
            LOG.warn(
                    "The live view is read-only, because its port does not serve the endpoint. To enable its actions, {}",
                    OPT_IN);
        }
    }

    @Override
    public boolean isDirect() {
        return Boolean.TRUE.equals(direct);
    }

    @Override
    public @Nullable String endpointUrl() {
        String present = path.get();
        return present == null ? null : ".." + present.replaceAll("/+", "/");
    }

    @Override
    public ResponseEntity<ActionDescription> perform(String action, Map<String, String> fields) {
        WebEndpointResponse<ActionDescription> response = endpoint.act(
                action,
                fields.get("to"),
                null,
                null,
                null,
                null,
                null,
                fields.get("job"),
                null,
                fields.get("key"),
                fields.get("token"),
                fields.get("time"),
                fields.get("id"));
        return ResponseEntity.status(response.getStatus()).body(response.getBody());
    }
}
