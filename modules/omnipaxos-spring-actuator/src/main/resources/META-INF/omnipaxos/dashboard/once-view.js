/** The ids of work that runs once. */
import { actionButton, actionColumn } from './actions.js';
import { h } from './dom.js';
import { badge, nodeLabel, panel, when } from './parts.js';
import { read } from './server.js';
import { filterField, pageQuery, pagedTable } from './table.js';

export const load = params => read('run-once', pageQuery(params));

function forget({ id, state }) {
  return state === 'COMPLETED' && {
    label: 'Forget',
    target: id,
    done: `Forgot ${id}.`,
    isDestructive: true,
    question: `Forget that ${id} has run?`,
    consequence: 'Its work runs again when a node next calls the method, usually at startup.',
    fields: { action: 'forget-run-once', id },
  };
}

export function render(page, context) {
  const { cluster, params } = context;
  const columns = [
    { title: 'Id', kind: 'subject', cell: entry => [h('b', entry.id), !entry.declared && h('small', 'not declared on the responding node')] },
    { title: 'Status', kind: 'status', cell: entry => badge(entry.state) },
    { title: 'Completed', cell: entry => when(entry.completedAt, cluster.now) },
    { title: 'Node', cell: entry => (entry.node ? nodeLabel(entry.node, cluster) : '–') },
    { title: 'Details', kind: 'details', cell: entry => entry.error && h('p.cause', entry.error) },
    actionColumn(context, entry => actionButton(forget(entry), context, 'danger')),
  ];
  return panel('Run once', filterField('Filter ids', params), pagedTable('once', columns, page,
    entry => ({ key: entry.id, 'data-name': entry.id }), 'Nothing has run once yet. A method with @RunOnce appears here.', params));
}
