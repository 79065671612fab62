package io.omnipaxos.sample.demo;

import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** Supervises three nodes that are processes of their own; is no node itself. */
@SpringBootApplication
@EnableConfigurationProperties(DemoProperties.class)
public class DemoApplication {

    private static final int NODES = 3;
    private static final DateTimeFormatter START_TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    @Bean
    List<NodeProcess> nodes(DemoProperties properties, @Value("${server.port:8080}") int ownPort) {
        FreePorts.reserve(ownPort);
        // Old data would show the time since the last demo as missed runs.
        String start = START_TIME.format(ZonedDateTime.now(ZoneId.systemDefault()));
        NodeCommand command =
                new NodeCommand(FreePorts.find(NODES), properties.directory().resolve(start));
        List<NodeProcess> nodes = new ArrayList<>();
        for (long pid = 1; pid <= NODES; pid++) {
            nodes.add(new NodeProcess(pid, command.url(pid), command.line(pid), command.log(pid)));
        }
        return List.copyOf(nodes);
    }
}
