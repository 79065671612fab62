/** The locks that are taken, with their holder, age and waiters. */
import { actionButton, actionColumn } from './actions.js';
import { h } from './dom.js';
import { badge, nodeLabel, panel } from './parts.js';
import { read } from './server.js';
import { filterField, pageQuery, pagedTable, sortChoice } from './table.js';
import { count, millis, moment, roughly } from './text.js';

const ORDERS = { age: 'Oldest first', waiters: 'Most waiters', key: 'Key' };
/** The node sorts no more locks than this for one request. */
const REACHABLE = 1000;

export async function load(params) {
  const { locks, total } = await read('locks', { ...pageQuery(params), sort: params.sort ?? 'age' });
  return { items: locks, total, offset: Number(params.offset ?? 0), reachable: REACHABLE };
}

/** The token makes sure that a later acquisition of the key is not released instead. */
function release({ key, token, node, nodeName, waiters }) {
  const holder = node === null ? 'It has no holder.'
    : `${nodeName} holds it with token ${token}. Its code is not interrupted and may still be running; only its fenced writes are rejected.`;
  return {
    label: 'Release',
    target: key,
    done: `Released the lock ${key}.`,
    isDestructive: true,
    question: `Release the lock ${key}?`,
    consequence: `${holder}${waiters > 0 ? ` The lock passes to ${waiters === 1 ? 'its waiter' : `the first of ${count(waiters, 'waiter')}`}.` : ''}`,
    fields: { action: 'release-lock', key, token },
  };
}

function statusOf(lock, cluster) {
  const isStuck = lock.state !== 'REVOKED' && cluster.problems.some(problem => problem.lock === lock.key);
  const note = lock.state === 'REVOKED' ? 'waiting for the holder to respond' : lock.keepUntil && `taken until ${moment(lock.keepUntil)}`;
  return [badge(isStuck ? 'STUCK' : lock.state), h('small', note)];
}

export function render(page, context) {
  const { cluster, params } = context;
  const columns = [
    { title: 'Key', kind: 'subject', cell: lock => h('b', lock.key) },
    { title: 'Status', kind: 'status', cell: lock => statusOf(lock, cluster) },
    { title: 'Holder', cell: lock => (lock.node === null ? 'None' : nodeLabel({ pid: lock.node, name: lock.nodeName }, cluster)) },
    { title: 'Age', cell: lock => (lock.since ? [roughly(millis(lock.age)), h('small', `since ${moment(lock.since)}`)] : '–') },
    { title: 'Waiters', cell: lock => lock.waiters },
    { title: 'Token', cell: lock => lock.token ?? '–' },
    actionColumn(context, lock => actionButton(release(lock), context, 'danger')),
  ];
  return panel('Locks', [filterField('Filter locks', params), sortChoice(ORDERS, params)],
    pagedTable('locks', columns, page, lock => ({ key: lock.key, 'data-name': lock.key }), 'No lock is taken.', params));
}
