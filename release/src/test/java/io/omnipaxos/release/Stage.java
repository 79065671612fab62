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

    /** Returns whether the stage runs every test of the module that has exactly these tags. */
    boolean runs(TestedModule module, Set<String> testTags) {
        if (isQuick()) {
            return module.isInQuickBuild() && !matches(module.omittedByQuickBuild(), testTags);
        }
        return modules.contains(module.artifactId())
                && !selectsByName()
                && (tags.equals("all") || matches(tags, testTags));
    }

    /** Returns whether the stage also tries all cases of those tests, and not only a share. */
    boolean runsAllCases(TestedModule module, Set<String> testTags) {
        boolean triesAShare = isQuick() || options.stream().anyMatch(option -> option.startsWith("-Dtests.share="));
        return runs(module, testTags) && !(triesAShare && testTags.contains("share"));
    }

    boolean isInGate() {
        return tier.equals("gate");
    }

    private boolean isQuick() {
        return name.equals("quick");
    }

    private static boolean matches(String expression, Set<String> testTags) {
        return TagExpression.parseFrom(expression)
                .tagExpressionOrThrow(IllegalArgumentException::new)
                .evaluate(testTags.stream().map(TestTag::create).toList());
    }

    private boolean selectsByName() {
        return options.stream().anyMatch(option -> option.matches("-D(test|it\\.test|\\w+\\.(in|ex)cludes)=.*"));
    }
}
