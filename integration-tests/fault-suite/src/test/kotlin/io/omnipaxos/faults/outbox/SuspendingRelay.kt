package io.omnipaxos.faults.outbox

import io.omnipaxos.faults.history.Event.Kind
import io.omnipaxos.faults.history.Recorder
import io.omnipaxos.spring.WhileLeader
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.delay
import kotlinx.coroutines.withContext

/** The fenced relay as a coroutine. Its transactions run on another dispatcher than the task. */
class SuspendingRelay(private val relays: RelayApplication.Relays, private val recorder: Recorder) {

    @WhileLeader(fenced = true)
    suspend fun fenced() {
        recorder.record(Kind.RELAY_ENTERED, Outbox.FENCED.name, 0)
        try {
            while (true) {
                if (withContext(Dispatchers.Default) { relays.commitBatch(Outbox.FENCED) } == 0) {
                    delay(200)
                }
            }
        } finally {
            recorder.record(Kind.RELAY_LEFT, Outbox.FENCED.name, 0)
        }
    }
}
