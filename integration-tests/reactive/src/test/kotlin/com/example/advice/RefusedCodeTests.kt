package com.example.advice

import com.example.support.Database
import com.example.support.FakeReactiveTransactions
import io.omnipaxos.spring.Exclusive
import io.omnipaxos.spring.LeaderOnly
import io.omnipaxos.spring.OmniPaxosStartupException
import io.omnipaxos.spring.OnLeaderElected
import io.omnipaxos.spring.RunOnce
import io.omnipaxos.spring.WhileLeader
import io.omnipaxos.spring.autoconfigure.OmniPaxosAutoConfiguration
import io.omnipaxos.spring.propagation.WorkContextElement
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import org.springframework.core.NestedExceptionUtils
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.stereotype.Component
import reactor.core.publisher.Flux
import reactor.core.publisher.Hooks
import reactor.core.publisher.Mono
import reactor.core.scheduler.Schedulers

/** Each refusal or warning about these styles names its remedy. [FollowedAdviceTests] applies the remedies. */
@ExtendWith(OutputCaptureExtension::class)
class RefusedCodeTests {

    private val runner = ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(OmniPaxosAutoConfiguration::class.java))
        .withUserConfiguration(Database::class.java)
        .withPropertyValues("omnipaxos.storage.type=memory", "omnipaxos.fencing.initialize-schema=always")

    @Test
    fun `a declaration that cannot work fails startup with the fix`() {
        mapOf(
            FinalClass::class to "kotlin-spring",
            SuspendingFlow::class to "remove the modifier suspend",
            FencedFunction::class to "Remove fenced = true",
            SuspendingMigration::class to "runBlocking(WorkContextElement())",
            TaskWithResult::class to "result Unit",
            EndlessTask::class to "result Unit",
            UnsubscribedCallback::class to "block()",
        ).forEach { (bean, advice) -> assertThat(faults(runner.withBean(bean.java))).contains(advice) }
    }

    @Test
    fun `a fenced task is refused beside reactive transactions`() {
        assertThat(faults(runner.withBean(FencedTask::class.java).withBean(FakeReactiveTransactions::class.java)))
            .contains("ReactiveTransactionManager", "Remove fenced = true")
    }

    @Test
    fun `reactive code that only seems to be fenced is reported at startup`(output: CapturedOutput) {
        val application = runner.withBean(ReactiveWriter::class.java).withPropertyValues("omnipaxos.fencing.all-methods=true")
        application.run { assertThat(it).hasNotFailed() }
        assertThat(output).doesNotContain("reactive writes are not fenced")

        application.withBean(FakeReactiveTransactions::class.java).run { assertThat(it).hasNotFailed() }

        assertThat(output).contains("job() runs reactive code", "task() is reactive or suspending").doesNotContain("blocking() runs")
    }

    @Test
    fun `fenced code that would lose its token is refused with the fix`() {
        val propagated = Hooks.isAutomaticContextPropagationEnabled()
        Hooks.disableAutomaticContextPropagation()
        val faults = try {
            faults(runner.withBean(LosingTokens::class.java))
        } finally {
            if (propagated) Hooks.enableAutomaticContextPropagation()
        }

        mapOf(
            "bridgedTask() calls runBlocking" to "Make it a suspending function",
            "bridgedCall() calls runBlocking" to "Use runBlocking(WorkContextElement())",
            "blockingTask() waits for a pipeline" to "return the pipeline",
            "blockingCall() waits for a pipeline" to "spring.reactor.context-propagation=auto",
            "awaitingTask() waits for a pipeline" to "spring.reactor.context-propagation=auto",
        ).forEach { (finding, advice) -> assertThat(faults.split("StartupFault")).anyMatch { finding in it && advice in it } }
        assertThat(faults).doesNotContain("withElement()")
    }

    @Test
    fun `code that would silently lose its work gets a warning with the fix`(output: CapturedOutput) {
        runner.withBean("traps", Traps::class.java).withBean(Scheduling::class.java).run { assertThat(it).hasNotFailed() }

        mapOf(
            "Traps.remind\$" to "job = \"traps.remind\\\$",
            "Traps.settle\$" to "key = \"'" + Traps::class.java.name.replace("\$", "\\\$") + ".settle\\\$",
        ).forEach { (finding, advice) -> assertThat(output.all.lines()).anyMatch { finding in it && advice in it } }
    }

    private fun faults(application: ApplicationContextRunner): String {
        var failure: Throwable? = null
        application.run { failure = it.startupFailure }
        return (NestedExceptionUtils.getMostSpecificCause(failure!!) as OmniPaxosStartupException).faults().toString()
    }

    class FinalClass {

        @LeaderOnly
        fun run() {}
    }

    @Component
    class SuspendingFlow {

        @LeaderOnly
        suspend fun numbers(): Flow<Int> = flowOf(1)
    }

    @Component
    class FencedFunction {

        @Exclusive(fenced = true)
        suspend fun run() {}
    }

    @Component
    class SuspendingMigration {

        @RunOnce("migration")
        suspend fun run() {}
    }

    class TaskWithResult {

        @WhileLeader
        suspend fun run() = CoroutineScope(Dispatchers.IO).launch {}
    }

    class EndlessTask {

        @WhileLeader
        suspend fun run(): Nothing = awaitCancellation()
    }

    @Component
    class UnsubscribedCallback {

        @OnLeaderElected
        fun elected(): Mono<Void> = Mono.empty()
    }

    class FencedTask {

        @WhileLeader(fenced = true)
        suspend fun run() {}
    }

    @EnableScheduling
    class Scheduling

    @Component
    class LosingTokens {

        @WhileLeader(name = "a", fenced = true)
        fun bridgedTask(): Unit = runBlocking { withContext(Dispatchers.IO) { awaitCancellation() } }

        @LeaderOnly(fenced = true)
        fun bridgedCall() = runBlocking(Dispatchers.IO) {}

        @LeaderOnly(fenced = true)
        fun withElement() = runBlocking(Dispatchers.IO + WorkContextElement()) {}

        @WhileLeader(name = "b", fenced = true)
        fun blockingTask() {
            Flux.never<Int>().publishOn(Schedulers.boundedElastic()).blockLast()
        }

        @Exclusive(fenced = true)
        fun blockingCall() = Mono.just(1).publishOn(Schedulers.boundedElastic()).block()

        @WhileLeader(name = "d", fenced = true)
        suspend fun awaitingTask() {
            Mono.never<Int>().publishOn(Schedulers.boundedElastic()).awaitSingleOrNull()
        }
    }

    @Component
    class Traps {

        @LeaderOnly
        @Scheduled(cron = "@yearly")
        internal fun remind() {}

        @Exclusive
        internal fun settle() {}
    }

    @Component
    class ReactiveWriter {

        @LeaderOnly(fenced = true)
        fun job() = Mono.just(1).block()

        @LeaderOnly(fenced = true)
        fun blocking() = 1

        @WhileLeader
        fun task(): Mono<Void> = Mono.never()
    }
}
