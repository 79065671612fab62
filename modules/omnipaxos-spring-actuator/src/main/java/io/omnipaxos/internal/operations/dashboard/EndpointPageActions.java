package io.omnipaxos.internal.operations.dashboard;

import io.omnipaxos.internal.operations.actuate.OmniPaxosEndpoint;
import io.omnipaxos.spring.actuate.ActionDescription;
import java.util.Map;
import java.util.function.BooleanSupplier;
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
    private final BooleanSupplier secured;

    /**
     * @param direct the opt-in, or null if the property is not set
     * @param path supplies the endpoint's path on the application's port, or null if it has none
     * @param secured whether Spring Security filters the application's requests
     */
    public EndpointPageActions(
            OmniPaxosEndpoint endpoint,
            @Nullable Boolean direct,
            Supplier<@Nullable String> path,
            BooleanSupplier secured) {
        this.endpoint = endpoint;
        this.direct = direct;
        this.path = path;
        this.secured = secured;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (direct == null && !isAvailable()) {
            LOG.warn(
                    "The live view is read-only, because its port does not serve the endpoint. To enable its actions, {}",
                    OPT_IN);
        } else if (isDirect() && !secured.getAsBoolean()) {
            LOG.warn(
                    "Every client that reaches the live view can pause jobs, release locks and move the leadership, because"
                            + " omnipaxos.dashboard.direct-actions is true and Spring Security is not in use. Unless a proxy or a"
                            + " filter protects the page, restrict /omnipaxos-dashboard/** to operators with Spring Security, or"
                            + " remove the property");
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
                fields.get("id"),
                fields.get("from"),
                fields.get("node"),
                fields.get("asOf"));
        return ResponseEntity.status(response.getStatus()).body(response.getBody());
    }
}
