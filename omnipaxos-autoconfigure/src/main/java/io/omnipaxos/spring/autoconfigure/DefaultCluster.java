package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.spring.binding.PropertyBinder;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.StartupFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;

/** While {@code omnipaxos.cluster-id} is not set, a cluster belongs to the first application that has used it. */
record DefaultCluster(ApplicationContext context) {

    private static final Logger LOGGER = LoggerFactory.getLogger(DefaultCluster.class);

    private static final String OWNER_FILE = "application-name";

    boolean isUsed() {
        return isUnset("omnipaxos.cluster-id");
    }

    /** Whether this application claims its cluster. The configurations of one application's tests can be in different packages. */
    boolean claimsOwnership() {
        return isUsed() && (isNamed() || !Deployment.isTest());
    }

    /** Whether another application in the same package would pass for this one. */
    boolean isUsedWithoutName() {
        return isUsed() && !isNamed();
    }

    boolean isNamed() {
        return !isUnset("spring.application.name");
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
                .resolvePlaceholders("${spring.application.name:}")
                .strip();
        return name.isEmpty() && AutoConfigurationPackages.has(context)
                ? AutoConfigurationPackages.get(context).getFirst()
                : name;
    }

    /** Refuses the storage of another application. */
    void checkOwner(Path directory, String clusterId) {
        String owner = claimsOwnership() ? owner(directory) : "";
        if (!owner.isEmpty() && !owner.equals(applicationName())) {
            throw new OmniPaxosStartupException(List.of(new StartupFault(
                    "The files in " + directory + " belong to application '" + owner + "', but this is '"
                            + applicationName() + "', so both would share their run-once work, job records and maps",
                    "If it was only renamed, set omnipaxos.cluster-id=" + clusterId
                            + ". Only if it is another application, give it its own omnipaxos.cluster-id, and its own"
                            + " omnipaxos.storage.directory if that is set.")));
        }
    }

    /** Records the owner of an open storage that has none. */
    void recordOwner(Path directory) {
        try {
            if (claimsOwnership() && owner(directory).isEmpty()) {
                Files.writeString(directory.resolve(OWNER_FILE), applicationName());
            }
        } catch (IOException failure) {
            LOGGER.debug("Could not record which application owns {}", directory, failure);
        }
    }

    private static String owner(Path directory) {
        try {
            return Files.readString(directory.resolve(OWNER_FILE)).trim();
        } catch (IOException missing) {
            return "";
        }
    }
}
