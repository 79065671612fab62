package io.omnipaxos.release;

import java.util.List;
import java.util.Set;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.tagexpression.TagExpression;

/** A row of {@code .ci/stages}. */
record Stage(String name, String tier, String tags, List<String> modules, List<String> options) {

    static List<Stage> parse(String table) {
        return table.replaceAll("\\\\\\R", " ")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.split("\\s+")))
                .map(row -> new Stage(
                        row.get(0), row.get(1), row.get(2), List.of(row.get(3).split(",")), row.subList(4, row.size())))
                .toList();
    }

    /** Returns whether the stage runs every test of the module that has exactly these tags, with all its cases. */
    boolean runs(TestedModule module, Set<String> testTags) {
        // The usual build tries only a share of some tests' cases.
        boolean selected = modules.equals(List.of("all"))
                ? module.isInUsualBuild() && !testTags.contains("share")
                : modules.contains(module.artifactId());
        return selected
                && !selectsByName()
                && (tags.equals("all")
                        || TagExpression.parseFrom(tags)
                                .tagExpressionOrThrow(IllegalArgumentException::new)
                                .evaluate(testTags.stream().map(TestTag::create).toList()));
    }

    private boolean selectsByName() {
        return options.stream().anyMatch(option -> option.matches("-D(test|it\\.test|\\w+\\.(in|ex)cludes)=.*"));
    }
}
