/** The leader tasks. Each node knows only the state of its own. */
import { h } from './dom.js';
import { badge, nodeLabel, panel } from './parts.js';
import { table } from './table.js';
import { capitalized, count } from './text.js';

/** Returns the nodes on which a task is active, or else one that stands by. A higher token outdates an earlier report of a run. */
function rowsOf(reports) {
  const isOutdated = task => task.state === 'RUNNING' && reports.some(other => other.fencingToken > task.fencingToken);
  const active = reports.filter(task => task.state !== 'STANDBY' && !isOutdated(task));
  return active.length > 0 ? active : reports.slice(0, 1);
}

export function taskTable(cluster) {
  const rows = [...new Set(cluster.tasks.map(task => task.id))].sort().flatMap(id => rowsOf(cluster.tasks.filter(task => task.id === id)));
  return rows.length > 0 && panel('Leader tasks', null, table('tasks', [
    { title: 'Task', kind: 'subject', cell: task => h('b', task.id) },
    { title: 'Status', kind: 'status', cell: task => badge(task.state === 'STANDBY' ? 'NOT_ON_THIS_NODE' : task.state) },
    { title: 'Node', cell: task => [nodeLabel(task.node, cluster), task.state === 'STANDBY' && h('small', 'Open this page on its leader to check it')] },
    { title: 'Leadership', cell: task => task.leadership ?? 'Cluster leader' },
    { title: 'Token', cell: task => task.fencingToken ?? '–' },
    rows.some(task => task.lastFailure)
      && { title: 'Last failure', kind: 'details', cell: task => [task.lastFailure && capitalized(task.lastFailure), task.failures > 1 && h('small', `${count(task.failures, 'failure')} in a row`)] },
  ], rows, task => ({ key: `${task.id} ${task.node.pid}`, 'data-name': task.id })));
}
