package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.spring.binding.PropertyBinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;

/** While {@code omnipaxos.cluster-id} is not set, a cluster belongs to the first application that has used it. */
record DefaultCluster(ApplicationContext context) {

    private static final Logger LOGGER = LoggerFactory.getLogger(DefaultCluster.class);

    boolean isUsed() {
        return isUnset("omnipaxos.cluster-id");
    }

    /** Whether another application in the same package would pass for this one. */
    boolean isUsedWithoutName() {
        return isUsed() && isUnset("spring.application.name");
    }

    private boolean isUnset(String property) {
        return PropertyBinder.of(context.getEnvironment())
                .bind(property, String.class)
                .orElse("")
                .isEmpty();
    }

    /** An application without a name is known by its package. */
    String applicationName() {
        String name = context.getEnvironment()
                .getProperty("spring.application.name", "")
                .strip();
        return name.isEmpty() && AutoConfigurationPackages.has(context)
                ? AutoConfigurationPackages.get(context).get(0)
                : name;
    }

    /** Records the owner of an open storage, or warns of another one. Never fails, because the application may have been renamed. */
    void checkOwner(Path directory, String clusterId) {
        if (!isUsed()) {
            return;
        }
        Path file = directory.resolve("application-name");
        try {
            String application = applicationName();
            String owner = Files.exists(file) ? Files.readString(file).trim() : "";
            if (owner.isEmpty()) {
                Files.writeString(file, application);
            } else if (!owner.equals(application)) {
                LOGGER.warn(
                        "The files in {} belong to application '{}', but this is '{}', so both share their run-once work, job records"
                                + " and maps. If it was only renamed, set omnipaxos.cluster-id={}. Only if it is another application, give it"
                                + " its own omnipaxos.cluster-id, and its own omnipaxos.storage.directory if that is set",
                        directory,
                        owner,
                        application,
                        clusterId);
            }
        } catch (IOException | IllegalArgumentException failure) {
            LOGGER.debug("Could not check which application owns {}", directory, failure);
        }
    }
}
