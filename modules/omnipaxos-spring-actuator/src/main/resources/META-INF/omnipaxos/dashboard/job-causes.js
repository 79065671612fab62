/** The failed and missed keys of a job, grouped by cause. */
import { actionButton, actionColumn } from './actions.js';
import { h } from './dom.js';
import { rerunKeys } from './job-actions.js';
import { originOf } from './job-history.js';
import { causeOf } from './job-text.js';
import { badge, panel } from './parts.js';
import { linkTo } from './route.js';
import { table } from './table.js';
import { count } from './text.js';

const WITHOUT_ERROR = {
  MISSED: 'No node could start them in time',
  INTERRUPTED: 'Their node or its lease was lost during the run',
  TIMED_OUT: 'Their run exceeded its timeout',
  SKIPPED: 'Other advice skipped their run',
};

function keysOf(job, cause) {
  const links = cause.keys.map((key, index) => [index > 0 && ', ', h('a', { href: linkTo('job', { job: job.job, key }) }, key)]);
  return [h('strong', count(cause.count, 'key')), h('small', links, cause.count > cause.keys.length && ', …')];
}

export function jobCauses(job, { items, total }, context) {
  return items.length > 0 && panel('Causes', total > items.length && h('small', `The largest ${items.length} of ${total.toLocaleString()}`), table('causes', [
    { title: 'Keys', kind: 'affected', cell: cause => keysOf(job, cause) },
    { title: 'Outcome', kind: 'status', cell: cause => badge(cause.reason) },
    { title: 'Example', kind: 'details', cell: cause => [cause.error ? h('p.cause', causeOf(cause)) : h('p', WITHOUT_ERROR[cause.reason]), originOf(cause)] },
    actionColumn(context, cause => actionButton(rerunKeys(job, cause), context)),
  ], items, cause => ({ key: cause.id })));
}
