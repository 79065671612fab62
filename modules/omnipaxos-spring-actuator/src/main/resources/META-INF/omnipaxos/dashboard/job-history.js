/** The history of a job: its runs, the times without a run and the handovers, newest first. */
import { actionButton, actionColumn } from './actions.js';
import { h } from './dom.js';
import { rerun } from './job-actions.js';
import { causeOf, handoverOf, reasonOf, triggerOf } from './job-text.js';
import { badge, nodeLabel } from './parts.js';
import { table } from './table.js';
import { count, millis, moment, span } from './text.js';

/** A start this soon after the scheduled time is not worth a mention. */
const PUNCTUAL_MILLIS = 2000;

/** Where a run has failed, and its trace. */
export function originOf({ frames = [], traceId }) {
  return [frames.length > 0 && h('small.frames', frames.map(frame => `at ${frame}`).join('\n')), traceId && h('small.frames', 'Trace ', h('span.trace', traceId))];
}

function runEntry(run, offerRerun, cluster) {
  const at = Date.parse(run.startedAt);
  const isRunning = run.outcome === 'RUNNING';
  const isLate = at - Date.parse(run.scheduledTime) > PUNCTUAL_MILLIS;
  return {
    at,
    key: `${run.startedAt} ${run.fencingToken}`,
    outcome: run.outcome,
    time: [moment(run.scheduledTime), h('small', [triggerOf(run), isLate && `started ${moment(at)}`].filter(Boolean).join(', '))],
    node: nodeLabel(run.node, cluster),
    token: run.fencingToken,
    duration: span(isRunning ? Math.max(0, cluster.now - at) : millis(run.duration)),
    details: [
      isRunning && run.cancelRequested && h('p', 'Cancellation requested'),
      causeOf(run) && h('p.cause', causeOf(run)),
      run.rootCause && run.error !== run.rootCause && h('small', run.error),
      originOf(run),
      run.handover && h('p.moved', handoverOf(run, cluster)),
    ],
    action: run.canRerun && offerRerun(run.scheduledTime),
  };
}

function passedEntry(passed, offerRerun, cluster) {
  const isRange = passed.count > 1;
  const times = passed.rerunTimes;
  return {
    at: Date.parse(passed.last),
    key: `${passed.outcome} ${passed.first}`,
    outcome: passed.outcome,
    time: [moment(passed.last), isRange && h('small', `${count(passed.count, 'time')} since ${moment(passed.first)}`)],
    details: [h('p', reasonOf(passed)), isRange && cluster.writable && times.length > 0 && h('details', h('summary', 'Rerun one of these times'),
      h('ul.times', times.map(time => h('li', { key: time }, moment(time), offerRerun(time)))))],
    action: !isRange && times.length > 0 && offerRerun(times[0]),
  };
}

export function jobHistory({ summary: job, requestedReruns }, context) {
  const { cluster } = context;
  const offerRerun = time => (requestedReruns.includes(time) ? h('small', 'Rerun requested') : actionButton(rerun(job, time), context));
  const entries = [...job.runs.map(run => runEntry(run, offerRerun, cluster)), ...job.passed.map(passed => passedEntry(passed, offerRerun, cluster))];
  if (entries.length === 0) {
    return h('p.empty', job.recorded ? 'This job has not run yet.' : 'The runs of this job are not recorded. Only the node that runs it shows them.');
  }
  return table('history', [
    { title: 'Scheduled for', kind: 'subject', cell: entry => entry.time },
    { title: 'Outcome', kind: 'status', cell: entry => badge(entry.outcome) },
    { title: 'Node', cell: entry => entry.node ?? '–' },
    { title: 'Token', cell: entry => entry.token ?? '–' },
    { title: 'Duration', kind: 'figure', cell: entry => entry.duration ?? '–' },
    { title: 'Details', kind: 'details', cell: entry => entry.details },
    actionColumn(context, entry => entry.action),
  ], entries.sort((one, other) => other.at - one.at), entry => ({ key: entry.key }));
}
