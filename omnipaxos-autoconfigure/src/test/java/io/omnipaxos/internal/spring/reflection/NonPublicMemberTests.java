package io.omnipaxos.internal.spring.reflection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.omnipaxos.spring.OmniPaxosStartupException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;

class NonPublicMemberTests {

    @ParameterizedTest
    @EnumSource
    void everyOwnerHasTheMemberAndANativeImageKeepsIt(NonPublicMember member) throws Exception {
        ReflectionHints hints = new ReflectionHints();

        NonPublicMember.registerHints(hints, getClass().getClassLoader());

        for (String owner : member.owners()) {
            assertThat(member.in(Class.forName(owner))).as(owner).isPresent();
            assertThat(hints.getTypeHint(Class.forName(owner))).as(owner).isNotNull();
        }
    }

    @Test
    void aFieldOfTheApplicationWithTheSameNameIsIgnored() {
        TaskDecorator decorator = task -> task;
        OwnExecutor executor = new OwnExecutor();
        executor.setTaskDecorator(decorator);

        assertThat(NonPublicMember.TASK_DECORATOR.read(executor)).isSameAs(decorator);
    }

    @Test
    void aRequiredFieldThatIsMissingFailsTheStartup() {
        assertThatExceptionOfType(OmniPaxosStartupException.class)
                .isThrownBy(() -> NonPublicMember.JMS_CONSUMERS.require(new Object(), "bean 'orders'"))
                .withMessageContainingAll("bean 'orders'", "consumers");
    }

    @SuppressWarnings("serial")
    static class OwnExecutor extends SimpleAsyncTaskExecutor {

        final String taskDecorator = "unrelated";
    }
}
