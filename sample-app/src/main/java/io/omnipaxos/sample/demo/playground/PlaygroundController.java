package io.omnipaxos.sample.demo.playground;

import io.omnipaxos.simulation.Scenario;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.view.RedirectView;
import tools.jackson.databind.json.JsonMapper;

/** Runs simulated clusters for the playground's page. */
@RestController
class PlaygroundController {

    private static final int MOST_NODES = 15;
    private static final long LONGEST_MILLIS = 600_000;
    private static final long LONGEST_PART_MILLIS = 30_000;

    private final JsonMapper json;

    PlaygroundController(JsonMapper json) {
        this.json = json;
    }

    /** Spring Boot serves an index page only for the root. */
    @GetMapping({"/playground", "/playground/"})
    RedirectView page() {
        return new RedirectView("/playground/index.html", true);
    }

    /**
     * Runs a scenario and answers with server-sent events. A scenario that cannot run is an event as well, since a browser
     * does not show the body of a refused stream to its page.
     *
     * @param plan of the simulator
     * @param priorities of the nodes, separated by spaces
     * @param from everything is told from this time on, in milliseconds
     * @param until the end of this part, in milliseconds
     */
    @GetMapping("/playground/run")
    void run(
            @RequestParam String plan,
            @RequestParam(defaultValue = "") String priorities,
            @RequestParam long from,
            @RequestParam long until,
            HttpServletResponse response)
            throws IOException {
        response.setContentType(MediaType.TEXT_EVENT_STREAM_VALUE);
        response.setCharacterEncoding("UTF-8");
        response.setHeader("Cache-Control", "no-store");
        PrintWriter out = response.getWriter();
        WatchedRun.Events events = (name, data) -> {
            out.write("event: " + name + "\ndata: " + json.writeValueAsString(data) + "\n\n");
            return !out.checkError();
        };
        WatchedRun run;
        try {
            Scenario scenario = scenario(plan, from, until);
            run = new WatchedRun(scenario, Priorities.parse(priorities, nodesOf(scenario)), events);
        } catch (IllegalArgumentException refused) {
            var _ = events.tell("refused", Map.of("message", String.valueOf(refused.getMessage())));
            return;
        }
        run.run(from, until);
    }

    private static Scenario scenario(String plan, long from, long until) {
        Scenario scenario = Scenario.parse(plan);
        int nodes = nodesOf(scenario);
        if (nodes > MOST_NODES) {
            throw new IllegalArgumentException("the page shows at most " + MOST_NODES + " nodes, not " + nodes);
        }
        if (from < 0 || until < from || until > LONGEST_MILLIS || until - from > LONGEST_PART_MILLIS) {
            throw new IllegalArgumentException(
                    "a run ends after " + LONGEST_MILLIS / 1000 + " s, and a part of it has at most "
                            + LONGEST_PART_MILLIS / 1000 + " s: not from " + from + " to " + until + " ms");
        }
        return scenario;
    }

    private static int nodesOf(Scenario scenario) {
        return scenario.settings().nodes() + scenario.settings().spares();
    }
}
