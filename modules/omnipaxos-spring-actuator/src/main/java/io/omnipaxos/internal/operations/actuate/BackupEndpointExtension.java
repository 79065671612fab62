package io.omnipaxos.internal.operations.actuate;

import io.omnipaxos.backup.Backup;
import io.omnipaxos.backup.BackupHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.core.io.AbstractResource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;

/** Adds {@code POST /actuator/omnipaxos/backup}. It is a write operation, so read-only access does not expose the data. */
@EndpointWebExtension(endpoint = OmniPaxosEndpoint.class)
public final class BackupEndpointExtension {

    private static final Logger LOG = LoggerFactory.getLogger(BackupEndpointExtension.class);

    private final Supplier<CompletableFuture<Backup>> backups;

    public BackupEndpointExtension(Supplier<CompletableFuture<Backup>> backups) {
        this.backups = backups;
    }

    /**
     * Takes a backup and streams it.
     *
     * @param operation the last path segment, which must be {@code backup}
     */
    @WriteOperation(produces = MimeTypeUtils.APPLICATION_OCTET_STREAM_VALUE)
    public WebEndpointResponse<Resource> backup(@Selector String operation) {
        if (!operation.equals("backup")) {
            return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
        }
        try {
            return respond(backups.get().join());
        } catch (CompletionException ex) {
            String reason = "No backup was taken: "
                    + Objects.requireNonNullElse(ex.getCause(), ex).getMessage();
            LOG.warn("{}", reason);
            return new WebEndpointResponse<>(
                    new ByteArrayResource(reason.getBytes(StandardCharsets.UTF_8)),
                    WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE,
                    new MimeType(MimeTypeUtils.TEXT_PLAIN, StandardCharsets.UTF_8));
        }
    }

    private static WebEndpointResponse<Resource> respond(Backup backup) {
        BackupHeader header = backup.header();
        LOG.info("Sending a backup of index {}, {} bytes", header.index(), backup.length());
        if (header.possiblyStale()) {
            LOG.warn("The backup is possibly stale: no leader confirmed that it has all acknowledged writes");
        }
        // An endpoint cannot set other response headers.
        MimeType type = new MimeType(
                MimeTypeUtils.APPLICATION_OCTET_STREAM, Map.of("stale", String.valueOf(header.possiblyStale())));
        return new WebEndpointResponse<>(new BackupResource(backup), type);
    }

    /** Declares its length, so that a client detects an incomplete download. */
    private static final class BackupResource extends AbstractResource {

        private final Backup backup;

        BackupResource(Backup backup) {
            this.backup = backup;
        }

        @Override
        public String getDescription() {
            return "backup of index " + backup.header().index();
        }

        @Override
        public long contentLength() {
            return backup.length();
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return backup.open();
        }
    }
}
