/** The actions on a job or on one of its keys. See `actionButton`. */
import { h } from './dom.js';
import { titleOf } from './job-text.js';
import { count, moment } from './text.js';

/** A list offers to cancel only a run that has taken this long, so that its button does not change with every run. */
const LONG_RUN_MILLIS = 10_000;
const PAUSE = 'Scheduled times are skipped and retries wait until you resume, also after a restart. A run in progress continues.';

/** An empty key is invalid, and a request without a key would concern the whole job. */
function action(name, { job, key }, description, fields = {}) {
  return key !== '' && { target: titleOf({ job, key }), fields: { action: name, job, key, ...fields }, ...description };
}

export function runNow(job) {
  return job.keys ? action('run-job', job, { label: 'Refresh keys', done: `The nodes list the keys of ${job.job} again.` })
    : job.declared && job.state !== 'INVALID' && action('run-job', job, {
      label: 'Run now',
      done: `A run of ${titleOf(job)} is requested.`,
      question: `Run ${titleOf(job)} now?`,
      consequence: 'One extra run starts as soon as the job is idle. The schedule does not change.'
        + (job.unfinished > 0 ? ` It does not complete the ${count(job.unfinished, 'unfinished time')}, so a later rerun does that work too.` : ''),
      alternative: job.unfinished > 0 && !job.paused && { label: 'Rerun unfinished', fields: { action: 'rerun-unfinished', job: job.job, key: job.key } },
    });
}

/** A time that may have succeeded is refused, unless the box is checked. */
export function runForTime(job) {
  return !job.keys && job.declared && job.schedules.some(schedule => schedule.startsWith('cron')) && action('run-job', job, {
    label: 'Run for a time',
    question: `Run ${titleOf(job)} for a past time?`,
    consequence: 'The job runs with that scheduled time as soon as it is idle.',
    inputs: () => [
      h('label', 'Scheduled time, in the zone of this browser', h('input', { name: 'time', type: 'datetime-local', step: 1, required: true })),
      h('label', h('input', { name: 'again', type: 'checkbox' }), 'Do the work a second time if this time has succeeded')],
    fieldsOf: ({ time, again }) => ({ action: again ? 'run-job-again' : 'run-job', time: new Date(time).toISOString() }),
  });
}

export function pauseOrResumeAll(jobs) {
  const target = 'all jobs';
  return [
    { label: 'Pause all', target, fields: { action: 'pause-all-jobs' }, question: 'Pause all jobs?', consequence: PAUSE },
    jobs.some(job => job.paused) && { label: 'Resume all', target, fields: { action: 'resume-all-jobs' }, question: 'Resume all jobs?',
      consequence: 'This includes the jobs that were paused one by one.' }];
}

export function rerun(job, time) {
  return job.state !== 'UNDECLARED' && action('rerun-job', job, {
    label: 'Rerun',
    done: `A rerun of ${titleOf(job)} for ${moment(time)} is requested.`,
    target: `${titleOf(job)} for ${moment(time)}`,
    question: `Rerun ${titleOf(job)} for ${moment(time)}?`,
    consequence: 'The job runs with that scheduled time as soon as it is idle. Work that an earlier attempt completed may be repeated.',
  }, { time });
}

export function rerunLast(job) {
  return !job.keys && job.lastRun?.canRerun && rerun(job, job.lastRun.scheduledTime);
}

/** Reruns the failed and missed keys of a job, or those of one cause. */
export function rerunKeys(job, cause = null) {
  const number = cause ? cause.count : (job.keys?.failed ?? 0) + (job.keys?.missed ?? 0);
  return number > 0 && !job.paused && action('rerun-keys', job, {
    key: 'rerun-keys',
    label: cause ? 'Rerun' : 'Rerun all',
    target: `${count(number, 'key')} of ${job.job}`,
    question: `Rerun ${count(number, 'key')} of ${job.job}?`,
    consequence: `Each key ${cause ? 'with this cause' : 'that has failed or was missed'} runs for its latest time, unless it is paused or has a later run. `
      + 'Work that an earlier attempt completed may be repeated.',
  }, { id: cause?.id });
}

export function rerunUnfinished(job, number) {
  return number > 0 && !job.paused && job.state !== 'UNDECLARED' && action('rerun-unfinished', job, {
    label: 'Rerun unfinished',
    question: `Rerun ${count(number, 'unfinished time')} of ${titleOf(job)}?`,
    consequence: `Each runs with its scheduled time, the oldest first${job.keys ? ', unless its key is paused' : ''}. Work that an earlier attempt completed may be repeated.`,
  });
}

/** Dismisses one unfinished time, or those of a list, but none that is added while the question is open. */
export function dismiss(job, { time, total, dropped, asOf }) {
  const target = time ? `${titleOf(job)} for ${moment(time)}` : `${count(total + dropped, 'unfinished time')} of ${titleOf(job)}`;
  return action('dismiss-unfinished', job, {
    label: time ? 'Dismiss' : 'Dismiss all',
    target,
    done: `Dismissed ${target}.`,
    isDestructive: true,
    question: `Dismiss ${target}?`,
    consequence: 'The work stays undone, and is no longer listed, counted or retried. This cannot be undone.',
  }, { time, asOf });
}

/** The time makes sure that a later run is not cancelled instead. */
export function cancel(job) {
  if (job.waitingFor && !job.waitingFor.alive) {
    return action('cancel-job', job, {
      label: 'Stop waiting',
      done: `${titleOf(job)} no longer waits.`,
      isDestructive: true,
      question: `Stop waiting for the earlier run of ${titleOf(job)}?`,
      consequence: 'The schedule continues. If the node of that run is only paused or cut off, the run can overlap the next one. It is not rerun automatically.',
    }, { time: job.runningSince });
  }
  return !job.keys && job.runningSince && action('cancel-job', job, {
    label: 'Cancel run',
    done: `The run of ${titleOf(job)} is asked to stop.`,
    isDestructive: true,
    question: `Cancel the run of ${titleOf(job)}?`,
    consequence: `It has been running since ${moment(job.runningSince)}. Its thread is interrupted, and its fenced transactions are refused. `
      + 'Work that it has completed is not undone. The schedule continues.',
  }, { time: job.runningSince });
}

/** A key cannot be resumed alone while its whole job is paused. */
export function pauseOrResume(job) {
  if (job.isJobPaused) {
    return action('resume-job', { job: job.job }, {
      key: 'pause',
      label: 'Resume all',
      done: `Resumed ${job.job}.`,
      question: `Resume all keys of ${job.job}?`,
      consequence: 'The whole job is paused. Keys that were also paused one by one stay paused.',
    });
  }
  return job.paused ? action('resume-job', job, { key: 'pause', label: 'Resume', done: `Resumed ${titleOf(job)}.` }) : action('pause-job', job, {
    key: 'pause',
    label: 'Pause',
    done: `Paused ${titleOf(job)}.`,
    question: job.keys ? `Pause ${job.job} with its ${count(job.keys.total, 'key')}?` : `Pause ${titleOf(job)}?`,
    consequence: PAUSE,
  });
}

/** The one action that a list offers for a job in its present state. */
export function suggestedAction(job, now) {
  const isLong = job.state === 'HUNG' || job.waitingFor || now - Date.parse(job.runningSince) > LONG_RUN_MILLIS;
  const suggested = (isLong && cancel(job)) || (job.paused && pauseOrResume(job)) || (job.state === 'FAILED' && rerunLast(job))
    || (job.state === 'UNFINISHED' && rerunUnfinished(job, job.unfinished))
    || (job.keys ? rerunKeys(job) : runNow(job));
  // The button keeps the focus when its action changes.
  return suggested && { ...suggested, key: 'suggested' };
}
