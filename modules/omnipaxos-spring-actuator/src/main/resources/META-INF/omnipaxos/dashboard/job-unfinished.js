/** The unfinished times of a job, of a keyed job with its keys, or of one key. */
import { actionButton, actionColumn } from './actions.js';
import { h } from './dom.js';
import { dismiss, rerun, rerunUnfinished } from './job-actions.js';
import { dueOf } from './job-text.js';
import { badge, panel, when } from './parts.js';
import { linkTo } from './route.js';
import { table } from './table.js';
import { count, moment } from './text.js';

/** The next ones appear as these are rerun or dismissed. */
export const SHOWN_TIMES = 10;

function progressOf({ rerunning, attempt, nextAttempt }, job, now) {
  return rerunning ? 'A rerun is waiting or running'
    : nextAttempt ? `Attempt ${attempt + 1} ${job.paused ? 'waits for the end of the pause' : `follows at ${moment(nextAttempt)} (${dueOf(nextAttempt, now)})`}`
    : attempt > 1 && `After ${attempt} attempts`;
}

export function jobUnfinished(job, list, context) {
  const { items, total, dropped } = list;
  const { now } = context.cluster;
  const ownerOf = time => ({ job: job.job, key: time.key });
  const notes = [total > items.length && `The first ${items.length} of ${total.toLocaleString()}`, dropped > 0 && `${count(dropped, 'older time')} no longer listed`];
  const tools = [h('small', notes.filter(Boolean).join('; ')), actionButton(rerunUnfinished(job, total), context), actionButton(dismiss(job, list), context, 'danger')];
  return total + dropped > 0 && panel('Unfinished times', tools, total === 0 ? h('p.empty', 'Find these times in your data, and run them one by one.') : table('unfinished', [
    job.keys && { title: 'Key', kind: 'subject', cell: time => h('a', { href: linkTo('job', ownerOf(time)) }, time.key) },
    { title: 'Scheduled for', cell: time => when(time.scheduledTime, now) },
    { title: 'Outcome', kind: 'status', cell: time => [badge(time.reason), h('small', progressOf(time, job, now))] },
    actionColumn(context, time => [actionButton(time.canRerun && rerun(ownerOf(time), time.scheduledTime), context), ' ',
      actionButton(dismiss(ownerOf(time), { time: time.scheduledTime }), context, 'danger')]),
  ], items, time => ({ key: `${time.key} ${time.scheduledTime}`, 'data-name': time.scheduledTime })));
}
