/** The unfinished times of a job, of a keyed job with its keys, or of one key. */
import { actionButton, actionColumn } from './actions.js';
import { h } from './dom.js';
import { dismiss, rerun, rerunUnfinished } from './job-actions.js';
import { badge, panel, when } from './parts.js';
import { linkTo } from './route.js';
import { table } from './table.js';
import { count } from './text.js';

/** The next ones appear as these are rerun or dismissed. */
export const SHOWN_TIMES = 10;

export function jobUnfinished(job, { items, total, dropped }, context) {
  const ownerOf = time => ({ job: job.job, key: time.key });
  const notes = [total > items.length && `The first ${items.length} of ${total.toLocaleString()}`, dropped > 0 && `${count(dropped, 'older time')} no longer listed`];
  const tools = [h('small', notes.filter(Boolean).join('; ')), actionButton(rerunUnfinished(job, total), context), actionButton(dismiss(job), context, 'danger')];
  return total > 0 && panel('Unfinished times', tools, table('unfinished', [
    job.keys && { title: 'Key', kind: 'subject', cell: time => h('a', { href: linkTo('job', ownerOf(time)) }, time.key) },
    { title: 'Scheduled for', cell: time => when(time.scheduledTime, context.cluster.now) },
    { title: 'Outcome', kind: 'status', cell: time => [badge(time.reason), time.rerunning && h('small', 'A rerun is waiting or running')] },
    actionColumn(context, time => [actionButton(!time.rerunning && rerun(ownerOf(time), time.scheduledTime), context), ' ',
      actionButton(dismiss(ownerOf(time), time.scheduledTime), context, 'danger')]),
  ], items, time => ({ key: `${time.key} ${time.scheduledTime}`, 'data-name': time.scheduledTime })));
}
