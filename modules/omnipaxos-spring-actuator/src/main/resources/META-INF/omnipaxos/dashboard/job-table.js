/** The table of jobs, which also lists the keys of a keyed job. */
import { actionButton, actionColumn } from './actions.js';
import { h } from './dom.js';
import { pauseOrResumeAll, suggestedAction } from './job-actions.js';
import { causeOf, dueOf, keyCounts, scheduleOf, stateOf, waitOf } from './job-text.js';
import { legend, smallTimeline } from './job-timeline.js';
import { badge, choice, labelOf, nodeLabel, panel, when } from './parts.js';
import { briefText } from './problem-text.js';
import { bestKnown } from './responders.js';
import { linkTo } from './route.js';
import { filterField, pagedTable, sortChoice } from './table.js';
import { count, relative, roughly } from './text.js';

const STATES = ['FAILED', 'HUNG', 'OVERDUE', 'MISSED', 'INVALID', 'PAUSED', 'UNFINISHED', 'RUNNING', 'OK'];
const FILTERS = { '': 'All', PROBLEM: 'Problems', ...Object.fromEntries(STATES.map(state => [state, labelOf(state)])) };
const ORDERS = { state: 'Problems first', name: 'Name', next: 'Next run', last: 'Last run' };

function noteOf(job, cluster) {
  return (job.keys && (keyCounts(job.keys) || job.keys.listingError))
    || waitOf(job)
    || (job.state === 'FAILED' && causeOf(job.lastRun))
    || (job.runningSince && `${job.state === 'RUNNING' ? '' : 'running '}for ${roughly(cluster.now - Date.parse(job.runningSince))}`)
    || (job.runRequested && 'Run requested')
    || (job.unfinished > 0 && ['UNFINISHED', 'PAUSED'].includes(job.state) && count(job.unfinished + job.dropped, 'unfinished time'))
    || (job.problem && job.state !== 'PAUSED' && briefText(job.problem, cluster));
}

function statusOf(job, cluster) {
  const state = stateOf(job, cluster);
  const note = state === 'NO_LEADER' ? 'Waiting for a leader' : noteOf(job, cluster) || null;
  return [badge(state), h('small.note', { title: note }, note)];
}

function columns(noun, context) {
  const { cluster } = context;
  return [
    { title: noun, kind: 'subject', cell: job => [h('a', { href: linkTo('job', { job: job.job, key: job.key }), title: job.key }, job.key === '' ? '(empty)' : job.key ?? job.job), h('small', scheduleOf(job))] },
    { title: 'Status', kind: 'status', cell: job => statusOf(job, cluster) },
    { title: 'Recent runs', kind: 'runs', cell: job => smallTimeline(job, cluster) },
    { title: 'Last run', kind: 'last', cell: ({ lastRun: run }) => (run ? [relative(run.startedAt, cluster.now), h('small', nodeLabel(run.node, cluster))] : '–') },
    { title: 'Next run', kind: 'next', cell: job => when(job.nextRun, cluster.now, dueOf) },
    actionColumn(context, job => actionButton(suggestedAction(job, cluster.now), context)),
  ];
}

/** The node lists running jobs before idle ones, which would move a healthy row with each run. */
function keepInPlace(items) {
  const isHealthy = job => ['RUNNING', 'OK'].includes(job.state);
  const healthy = items.filter(isHealthy).sort((one, other) => ((one.key ?? one.job) < (other.key ?? other.job) ? -1 : 1));
  items.forEach((job, index) => { items[index] = isHealthy(job) ? healthy.shift() : job; });
}

/** @param noun "Job" or "Key" */
export function jobTable(noun, page, empty, context) {
  const { params } = context;
  const id = `${noun.toLowerCase()}s`;
  const tools = [page.items.length > 0 && legend(), filterField(`Filter ${id}`, params), choice('Show', 'state', FILTERS, params.state ?? ''), sortChoice(ORDERS, params),
    noun === 'Job' && page.total > 1 && pauseOrResumeAll(page.items).map(action => actionButton(action, context))];
  const rowOf = job => ({ key: job.key ?? job.job, 'data-name': job.key ?? job.job });
  const items = page.items.map(job => (job.key === null && !job.keys ? bestKnown(job) : job));
  if ((params.sort ?? 'state') === 'state') {
    keepInPlace(items);
  }
  return panel(`${noun}s`, tools, pagedTable(id, columns(noun, context), { ...page, items }, rowOf, empty, params));
}
