package io.omnipaxos.internal.spring.guard.runonce;

import io.omnipaxos.internal.spring.checks.CandidateMethod;
import io.omnipaxos.internal.spring.once.RunOnceRunner;
import io.omnipaxos.spring.OmniPaxosStartupException;
import io.omnipaxos.spring.RunOnce;
import io.omnipaxos.spring.StartupFault;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.Assert;

/**
 * A run-once method, with its attributes resolved for one context.
 *
 * @param waitFor null if calls do not wait
 */
record RunOnceMethod(
        CandidateMethod candidate, String id, @Nullable Duration waitFor) {

    /** @throws OmniPaxosStartupException if an attribute cannot be used */
    static RunOnceMethod of(CandidateMethod candidate, ConfigurableBeanFactory beans) {
        RunOnce annotation = candidate.annotations().get(RunOnce.class).synthesize();
        return new RunOnceMethod(
                candidate,
                parseId(candidate, annotation.value(), beans),
                parseWaitFor(candidate, annotation.waitFor(), beans));
    }

    private static String parseId(CandidateMethod candidate, String attribute, ConfigurableBeanFactory beans) {
        try {
            String id = resolve(attribute, beans);
            RunOnceRunner.checkId(id);
            return id;
        } catch (IllegalArgumentException invalid) {
            throw fault(
                    candidate,
                    "id \"" + attribute,
                    invalid,
                    "Use a short text such as \"seed-${app.version}\", and define the properties that it refers to."
                            + " For an id that depends on an argument, use RunOnceTasks.");
        }
    }

    private static @Nullable Duration parseWaitFor(
            CandidateMethod candidate, String attribute, ConfigurableBeanFactory beans) {
        if (attribute.isEmpty()) {
            return null;
        }
        try {
            Duration parsed = DurationStyle.detectAndParse(resolve(attribute, beans));
            Assert.isTrue(!parsed.isNegative(), "It is negative");
            return parsed;
        } catch (IllegalArgumentException invalid) {
            throw fault(
                    candidate,
                    "waitFor \"" + attribute,
                    invalid,
                    "Use a duration such as 30s or 10m, and define the properties that it refers to.");
        }
    }

    private static String resolve(String attribute, ConfigurableBeanFactory beans) {
        String text =
                Objects.toString(beans.resolveEmbeddedValue(attribute), "").strip();
        Assert.isTrue(
                !text.contains("${") && !text.contains("#{"),
                "It contains an unresolved placeholder, or an expression");
        return text;
    }

    private static OmniPaxosStartupException fault(
            CandidateMethod candidate, String attribute, RuntimeException cause, String action) {
        return new OmniPaxosStartupException(List.of(new StartupFault(
                "The " + attribute + "\" of @RunOnce method " + candidate.description() + " cannot be used: "
                        + cause.getMessage(),
                action)));
    }
}
