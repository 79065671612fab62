package io.omnipaxos.sample.node;

import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.util.HtmlUtils;

/** The start page of a node, for a user who expected the demo. */
@RestController
public class NodePage {

    @SuppressWarnings("InlineFormatString")
    private static final String PAGE = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>OmniPaxos for Spring Boot: one node</title>
            <link rel="icon" href="data:,">
            <style>
              :root { color-scheme: light dark; }
              body { max-width: 44rem; margin: 2rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif; }
            </style>
            <h1>OmniPaxos for Spring Boot</h1>
            <p>%s</p>
            <ul>
              <li><a href="actuator/omnipaxos">State of this node</a></li>
              <li><a href="actuator/health">Health</a></li>
              <li><a href="settlements">Latest settlements</a>, written by a leader-only job</li>
              <li>%s</li>
            </ul>
            </html>
            """;

    private final Environment environment;

    NodePage(Environment environment) {
        this.environment = environment;
    }

    /** Returns the sorted names of the {@code omnipaxos} properties that are set. Any of them selects a single node. */
    public static List<String> nodeProperties(Environment environment) {
        return Binder.get(environment)
                .bind("omnipaxos", Bindable.mapOf(String.class, String.class))
                .orElse(Map.of())
                .keySet()
                .stream()
                .map(name -> "omnipaxos." + name)
                .sorted()
                .toList();
    }

    /** Explains why this process is a node. It omits the values of the properties, which can be secrets. */
    public static String explanation(Environment environment) {
        if (environment.containsProperty("sample.parent-process")) {
            return "This process is one of the demo's three nodes.";
        }
        return "This process runs one node, not the three-node demo, because these properties are set: "
                + String.join(", ", nodeProperties(environment))
                + ". To run the demo, start it without omnipaxos.* properties and OMNIPAXOS_* environment variables.";
    }

    @GetMapping(path = "/", produces = MediaType.TEXT_HTML_VALUE)
    String page() {
        boolean hasLiveView = Binder.get(environment)
                .bind("omnipaxos.dashboard.enabled", Boolean.class)
                .orElse(false);
        return PAGE.formatted(
                HtmlUtils.htmlEscape(explanation(environment)),
                hasLiveView
                        ? "<a href=\"omnipaxos-dashboard/\">Live view</a>"
                        : "For a live view, add <code>--omnipaxos.dashboard.enabled=true</code>");
    }
}
