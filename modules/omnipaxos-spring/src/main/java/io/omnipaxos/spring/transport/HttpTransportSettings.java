package io.omnipaxos.spring.transport;

import io.omnipaxos.node.ElectionAlgorithm;
import java.time.Duration;

/** The released name of {@link io.omnipaxos.http.settings.HttpTransportSettings}. */
public record HttpTransportSettings(
        String clusterId,
        long pid,
        String path,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration electionTimeout,
        int maxMessageBytes,
        PeerSecurity security,
        boolean hearsUnproven,
        ElectionAlgorithm election) {

    public HttpTransportSettings {
        // Validates the values.
        var unused = new io.omnipaxos.http.settings.HttpTransportSettings(
                clusterId,
                pid,
                path,
                connectTimeout,
                requestTimeout,
                electionTimeout,
                maxMessageBytes,
                security.delegate(),
                hearsUnproven,
                election);
    }

    public HttpTransportSettings(
            String clusterId,
            long pid,
            String path,
            Duration connectTimeout,
            Duration requestTimeout,
            Duration electionTimeout,
            int maxMessageBytes,
            PeerSecurity security,
            boolean hearsUnproven) {
        this(
                clusterId,
                pid,
                path,
                connectTimeout,
                requestTimeout,
                electionTimeout,
                maxMessageBytes,
                security,
                hearsUnproven,
                ElectionAlgorithm.BALLOT);
    }

    io.omnipaxos.http.settings.HttpTransportSettings delegate() {
        return new io.omnipaxos.http.settings.HttpTransportSettings(
                clusterId,
                pid,
                path,
                connectTimeout,
                requestTimeout,
                electionTimeout,
                maxMessageBytes,
                security.delegate(),
                hearsUnproven,
                election);
    }
}
