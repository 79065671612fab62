package com.example.tasks

import com.example.support.R2dbcTransactions
import io.omnipaxos.internal.spring.work.LeaderTasks
import io.omnipaxos.leadership.Leaderships
import io.omnipaxos.spring.test.TestLeadership
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.condition.EnabledIf
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.test.annotation.DirtiesContext
import org.springframework.test.context.ContextConfiguration

/** The same tasks with a real driver, which continues on its event loop. */
@Tag("long")
@EnabledIf(R2dbcTransactions.IS_INSTALLED)
@ContextConfiguration(classes = [AsyncTaskTests.Application::class, R2dbcTransactions::class])
@DirtiesContext
class R2dbcTaskTests @Autowired constructor(
    leadership: TestLeadership,
    leaderships: Leaderships,
    registry: LeaderTasks,
    tasks: Tasks,
    units: Units,
) : AsyncTaskTests(leadership, leaderships, registry, tasks, units)
