package io.omnipaxos.sample.demo.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnipaxos.simulation.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the page is told of a run. */
class WatchedRunTests {

    private static final String PLAN = "seed 7\nnodes 5\nlatency-nanos 40000000\nspread 0.5\nelection epoch\n";

    private final List<String> told = new ArrayList<>();

    private void run(String plan, long from, long until) {
        new WatchedRun(Scenario.parse(plan), new Priorities(List.of()), (name, data) -> told.add(name + " " + data))
                .run(from, until);
    }

    @Test
    void whoLedIsToldFromTheBeginningAndTheRestFromThePartOn() {
        run(PLAN + "3000 isolate 5\n", 6000, 6100);

        assertThat(told).filteredOn(event -> event.startsWith("frame")).hasSize(3);
        assertThat(told)
                .filteredOn(event -> event.startsWith("leadership"))
                .anyMatch(event -> event.contains("believers=[5], leaders=[5]"))
                .anyMatch(event -> event.matches(".*believers=\\[[1-4], 5], leaders=\\[[1-4]].*"))
                .noneMatch(event -> event.matches(".*leaders=\\[\\d, .*"));
        assertThat(told).anyMatch(event -> event.startsWith("message"));
        assertThat(told.get(told.size() - 1)).startsWith("end");
    }

    @Test
    void theActionsAreToldFromTheBeginningToTheEndOfThePart() {
        run(PLAN + "1000 crash 3\n2000 start 3\n9000 crash 1\n", 6000, 6100);

        assertThat(told)
                .filteredOn(event -> event.startsWith("mark"))
                .containsExactly(
                        "mark Mark[at=1000, text=1000 crash 3, fault=true]",
                        "mark Mark[at=2000, text=2000 start 3, fault=false]");
    }

    @Test
    void theQuorumsAreThoseOfTheNewestConfiguration() {
        run(PLAN + "2000 reconfigure 2 2 3 4 5\n", 0, 6000);

        List<String> frames =
                told.stream().filter(event -> event.startsWith("frame")).toList();
        assertThat(frames.getFirst()).contains("read=3, write=3");
        assertThat(frames.getLast()).contains("read=2, write=2");
    }

    @Test
    void aNodeThatIsSaidToHaveVotedShowsItsVote() {
        Pattern votes =
                Pattern.compile("Node (\\d) is a candidate in term (\\d+).* Nodes? (.*) ha(?:s|ve) voted for it");
        List<Frame> frames = new ArrayList<>();
        Scenario scenario = Scenario.parse(PLAN.replace("epoch", "raft") + "3000 crash 5\n");

        new WatchedRun(
                        scenario,
                        new Priorities(List.of()),
                        (_, data) -> !(data instanceof Frame frame) || frames.add(frame))
                .run(0, 5000);

        assertThat(frames).anyMatch(frame -> votes.matcher(frame.reason()).find());
        for (Frame frame : frames) {
            votes.matcher(frame.reason())
                    .results()
                    .forEach(said -> assertThat(frame.nodes())
                            .filteredOn(node -> said.group(3).contains(String.valueOf(node.pid())))
                            .allMatch(node -> node.vote()
                                    && node.owner() == Long.parseLong(said.group(1))
                                    && node.number() == Long.parseLong(said.group(2))));
        }
    }

    @Test
    void theSameScenarioGivesTheSameRun() {
        run(PLAN, 0, 2000);
        List<String> first = List.copyOf(told);
        told.clear();

        run(PLAN, 0, 2000);

        assertThat(told).isEqualTo(first);
    }

    @Test
    void itEndsWhenNobodyListens() {
        new WatchedRun(Scenario.parse(PLAN), new Priorities(List.of()), (name, data) -> {
                    told.add(name);
                    return false;
                })
                .run(0, 5000);

        assertThat(told).containsExactly("frame");
    }
}
