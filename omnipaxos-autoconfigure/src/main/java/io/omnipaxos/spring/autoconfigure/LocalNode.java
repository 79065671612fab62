package io.omnipaxos.spring.autoconfigure;

import io.omnipaxos.internal.protocol.directory.NodeDirectory;
import io.omnipaxos.internal.spring.binding.PodName;
import io.omnipaxos.internal.support.concurrent.Daemons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.info.BuildProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Finds the name and the application version of this node. */
final class LocalNode {

    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");
    private static final long LOOKUP_MILLIS = 200;

    private LocalNode() {}

    static NodeDirectory directory(DerivedSettings settings, ApplicationContext context) {
        Environment environment = context.getEnvironment();
        String configured = settings.properties().nodeName();
        String name = StringUtils.hasText(configured)
                ? configured.strip()
                : defaultName(
                        hostName(),
                        settings.properties().transport().port(),
                        DeploymentChecks.hasWebServer(context),
                        environment);
        BuildProperties build = context.getBeanProvider(BuildProperties.class).getIfUnique();
        return new NodeDirectory(settings.pid(), name, version(build, environment), context.getStartupDate());
    }

    /** A pod has one node. Other hosts may have several, which differ in a port or else in the process id. */
    static String defaultName(String host, @Nullable Integer peerPort, boolean hasWebServer, Environment environment) {
        if (CloudPlatform.KUBERNETES.isActive(environment)) {
            return host;
        }
        String serverPort = text(environment, "server.port");
        if (hasWebServer && (serverPort.isEmpty() || serverPort.matches("[1-9]\\d{0,4}"))) {
            return host + ":" + (serverPort.isEmpty() ? "8080" : serverPort);
        }
        return peerPort != null && peerPort > 0
                ? host + ":" + peerPort
                : host + "#" + ProcessHandle.current().pid();
    }

    /** Spring Boot sets the property from the manifest unless the application does. */
    private static String version(@Nullable BuildProperties build, Environment environment) {
        String version = text(environment, "spring.application.version");
        return version.isEmpty() && build != null ? Objects.requireNonNullElse(build.getVersion(), "") : version;
    }

    /** An unresolvable placeholder must not fail the startup for a value that is only displayed. */
    private static String text(Environment environment, String property) {
        String value = environment.resolvePlaceholders("${" + property + ":}").strip();
        return value.contains("${") ? "" : value;
    }

    private static String hostName() {
        String name = System.getenv("HOSTNAME");
        if (!StringUtils.hasText(name)) {
            name = System.getenv("COMPUTERNAME");
        }
        if (!StringUtils.hasText(name)) {
            try {
                name = Files.readString(KERNEL_HOST_NAME);
            } catch (IOException notLinux) {
                name = lookUpHostName();
            }
        }
        String host = name.strip().split("\\.", 2)[0];
        return host.isEmpty() ? "localhost" : host;
    }

    /** The JDK resolves the name that it returns, which can take seconds, so the startup waits only briefly. */
    private static String lookUpHostName() {
        Executor thread = task -> Daemons.thread("omnipaxos-host-name", task).start();
        return CompletableFuture.supplyAsync(PodName::hostName, thread)
                .completeOnTimeout("", LOOKUP_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }
}
