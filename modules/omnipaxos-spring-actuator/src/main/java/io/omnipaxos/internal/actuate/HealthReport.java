package io.omnipaxos.internal.actuate;

import java.util.LinkedHashMap;
import java.util.Map;

/** The result of a health check. Spring Boot 3 and 4 have their own types for it, in different packages. */
final class HealthReport {

    private final Map<String, Object> details = new LinkedHashMap<>();
    private String status = "UNKNOWN";

    HealthReport up() {
        status = "UP";
        return this;
    }

    HealthReport down() {
        status = "DOWN";
        return this;
    }

    HealthReport unknown() {
        status = "UNKNOWN";
        return this;
    }

    HealthReport outOfService() {
        status = "OUT_OF_SERVICE";
        return this;
    }

    HealthReport withDetail(String name, Object value) {
        details.put(name, value);
        return this;
    }

    String status() {
        return status;
    }

    Map<String, Object> details() {
        return details;
    }
}
