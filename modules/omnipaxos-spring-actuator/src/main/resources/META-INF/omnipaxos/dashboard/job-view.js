/** The details of a job, of a keyed job with its keys, or of one key. */
import { actionButton } from './actions.js';
import { h } from './dom.js';
import { cancel, pauseOrResume, rerunKeys, rerunLast, runForTime, runNow } from './job-actions.js';
import { jobCauses } from './job-causes.js';
import { jobHistory, originOf } from './job-history.js';
import { jobTable } from './job-table.js';
import { causeOf, dueOf, isAdopted, keyCounts, scheduleOf, stateOf, titleOf, waitOf } from './job-text.js';
import { largeTimeline, legend } from './job-timeline.js';
import { jobUnfinished, SHOWN_TIMES } from './job-unfinished.js';
import { badge, facts, nodeLabel, panel } from './parts.js';
import { fullText } from './problem-text.js';
import { bestKnown } from './responders.js';
import { linkTo } from './route.js';
import { read } from './server.js';
import { pageQuery } from './table.js';
import { moment, relative } from './text.js';

export async function load(params) {
  const target = { job: params.job, key: params.key };
  const detail = await read('job', target);
  // In a rolling update, the responding node may lack this section.
  detail.unfinished = (detail.summary.unfinished > 0 || detail.summary.dropped > 0) && await read('unfinished', { ...target, limit: SHOWN_TIMES }).catch(() => null);
  const { summary: job } = detail;
  if (job.keys) {
    // The keys are shown also if the responding node is still reading the errors of many keys.
    const [keys, causes] = await Promise.all([read('keys', { job: job.job, ...pageQuery(params) }),
      job.keys.failed + job.keys.missed > 0 && read('causes', { job: job.job }).catch(() => null)]);
    return { ...detail, causes, keys: { ...keys, items: keys.items.map(key => ({ ...key, isJobPaused: job.paused })) } };
  }
  if (job.key === null) {
    return { ...detail, summary: bestKnown(job) };
  }
  const isJobPaused = job.paused && (await read('job', { job: job.job })).summary.paused;
  return { ...detail, summary: { ...job, isJobPaused } };
}

function heading(job, context) {
  const rerun = job.state === 'FAILED' && rerunLast(job);
  return h('header',
    h('nav.crumbs', { 'aria-label': 'Breadcrumb' }, h('a', { href: linkTo('jobs') }, 'Jobs'), job.key !== null && h('a', { href: linkTo('job', { job: job.job }) }, job.job)),
    h('h2', job.key ?? job.job),
    badge(stateOf(job, context.cluster)),
    h('div.tools',
      actionButton(rerun && { ...rerun, label: 'Rerun failed run', confirmLabel: 'Rerun' }, context, 'primary'),
      actionButton(rerunKeys(job), context, 'primary'),
      actionButton(cancel(job), context, job.state === 'HUNG' ? 'primary danger' : 'danger'),
      actionButton(runNow(job), context),
      actionButton(runForTime(job), context),
      actionButton(pauseOrResume(job), context)));
}

function callout(job, cluster) {
  const { problem, lastRun: run } = job;
  if (job.waitingFor && job.state !== 'HUNG') {
    return h('div.callout.warn', { id: 'diagnosis' }, h('p', `${waitOf(job)}.`));
  }
  if (!problem) {
    return null;
  }
  const cause = problem.kind === 'JOB_FAILED' && !job.keys && causeOf(run);
  return h(`div.callout.${job.state === 'PAUSED' || problem.kind === 'JOB_UNFINISHED' ? 'warn' : 'bad'}`, { id: 'diagnosis' }, cause
    ? [h('p', `The run for ${moment(run.scheduledTime)} did not succeed on ${run.node.name}:`), h('p.cause', cause), originOf(run)]
    : h('p', job.keys && problem.key !== null ? [h('a', { href: linkTo('job', { job: job.job, key: problem.key }) }, problem.key), `: ${fullText(problem, cluster)}`] : fullText(problem, cluster)));
}

function jobFacts({ summary: job, nextTimes: [next, ...later], totals }, cluster) {
  const holder = job.key !== null ? null : job.leadership ? ['as the holder of ', h('a', { href: linkTo('names', { filter: job.leadership }) }, job.leadership)] : 'as the cluster leader';
  return facts([
    ['Schedule', [scheduleOf(job) || '–', !job.declared && h('small', 'The responding node does not declare this job')]],
    ['Runs on', isAdopted(job) ? 'The node that gets its ShedLock lock' : [job.holder ? nodeLabel(job.holder, cluster) : 'No node', h('small', holder)]],
    ['Next times', [
      next ? `${moment(next)} (${dueOf(next, cluster.now)})` : job.paused ? 'None while paused' : '–',
      h('small', job.runRequested && 'An extra run is requested. ', later.length > 0 && `then ${later.map(time => moment(time).replaceAll(' ', '\u00a0')).join(' · ')}`)]],
    job.recorded && ['Totals', [`${totals.started.toLocaleString()} started`,
      h('small', ['interrupted', 'missed', 'skipped'].map(each => `${totals[each].toLocaleString()} ${each}`).join(', '))]],
  ]);
}

function keyedFacts({ summary: { keys, nextRun } }, cluster) {
  return facts([
    ['Keys', [keys.total.toLocaleString(), h('small', keyCounts(keys))]],
    ['Keys last listed', [keys.listedAt ? relative(keys.listedAt, cluster.now) : 'Not yet', keys.listingError && h('small.cause', keys.listingError)]],
    ['Next run', nextRun ? `${moment(nextRun)} (${dueOf(nextRun, cluster.now)})` : '–'],
  ]);
}

export function render(detail, context) {
  const { summary: job } = detail;
  const { cluster } = context;
  return [
    h('section.panel', { id: 'job', 'aria-label': titleOf(job) }, heading(job, context), callout(job, cluster), (job.keys ? keyedFacts : jobFacts)(detail, cluster)),
    detail.unfinished && jobUnfinished(job, detail.unfinished, context),
    detail.causes && jobCauses(job, detail.causes, context),
    job.keys ? jobTable('Key', detail.keys, 'The application lists no keys for this job.', context)
      : panel('History', legend(), largeTimeline(job, cluster), jobHistory(detail, context)),
  ];
}
