package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.guard.RoutingCheck;
import io.omnipaxos.internal.spring.node.AdvertisedUrls;
import io.omnipaxos.spring.OmniPaxosConnectionDetails;
import io.omnipaxos.spring.StartupFault;
import java.util.Optional;

/**
 * Whether other nodes can send clients to this one. A node that is switched off never leads, and one without peers has
 * nobody to send any.
 */
final class AdvertisedUrlCheck implements RoutingCheck {

    private final DerivedSettings settings;
    private final OmniPaxosConnectionDetails connectionDetails;
    private final AdvertisedUrls urls;

    AdvertisedUrlCheck(DerivedSettings settings, OmniPaxosConnectionDetails connectionDetails, AdvertisedUrls urls) {
        this.settings = settings;
        this.connectionDetails = connectionDetails;
        this.urls = urls;
    }

    @Override
    public Optional<StartupFault> fault(String method) {
        return settings.properties().enabled() && urls.of(settings.pid()) == null
                ? settings.mode().missingUrlFault(method, connectionDetails)
                : Optional.empty();
    }
}
