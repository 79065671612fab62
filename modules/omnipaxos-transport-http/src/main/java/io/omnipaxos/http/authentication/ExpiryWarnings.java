package io.omnipaxos.http.authentication;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one warning a day for each certificate that is about to expire. Thread-safe. */
final class ExpiryWarnings {

    private static final Logger logger = LoggerFactory.getLogger(ExpiryWarnings.class);

    private static final Duration NOTICE = Duration.ofDays(14);
    private static final Duration INTERVAL = Duration.ofDays(1);

    /** Short-lived certificates are renewed automatically, so only the last fifth of their lifetime is alarming. */
    private static final int LIFETIME_DIVISOR = 5;

    private final Map<X509Certificate, Instant> warnedAt = new HashMap<>();

    synchronized void check(String owner, Certificate @Nullable [] chain) {
        if (chain == null) {
            return;
        }
        Instant now = Instant.now();
        warnedAt.values().removeIf(at -> at.plus(INTERVAL).isBefore(now));
        for (Certificate element : chain) {
            if (element instanceof X509Certificate certificate
                    && expiresSoon(certificate, now)
                    && warnedAt.putIfAbsent(certificate, now) == null) {
                Instant end = certificate.getNotAfter().toInstant();
                logger.warn(
                        "The certificate {} of {} {} at {}; renew it",
                        certificate.getSubjectX500Principal(),
                        owner,
                        end.isBefore(now) ? "expired" : "expires",
                        end);
            }
        }
    }

    private static boolean expiresSoon(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration left = Duration.between(now, end);
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
        return left.compareTo(NOTICE) < 0 && left.compareTo(lifetime.dividedBy(LIFETIME_DIVISOR)) < 0;
    }
}
