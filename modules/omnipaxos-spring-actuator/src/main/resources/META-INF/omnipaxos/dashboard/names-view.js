/** The named leaderships and their holders. */
import { h } from './dom.js';
import { badge, nodeLabel, panel } from './parts.js';
import { read } from './server.js';
import { filterField, pageQuery, pagedTable, sortChoice } from './table.js';

const ORDERS = { state: 'Vacant first', name: 'Name', holder: 'Holder' };

export const load = params => read('names', pageQuery(params));

function candidatesOf({ candidates, candidateCount }) {
  const others = candidateCount - candidates.length;
  return candidates.map(node => node.name).join(', ') + (others > 0 ? ` and ${others} more` : '') || 'None: no running node can take this name';
}

/** Without a leader, a name stays assigned to a node that can no longer use it. */
function holderOf({ holder }, cluster) {
  const responds = cluster.members.some(member => member.pid === holder?.pid && member.reachable);
  return !holder ? badge('VACANT')
    : cluster.leader && responds ? nodeLabel(holder, cluster)
    : [badge(responds ? 'NO_LEADER' : 'UNREACHABLE'), h('small', `Last held by ${holder.name}`)];
}

export function render(page, { cluster, params }) {
  const columns = [
    { title: 'Name', kind: 'subject', cell: name => h('b', name.name) },
    { title: 'Holder', cell: name => holderOf(name, cluster) },
    { title: 'Token', cell: name => name.fencingToken ?? '–' },
    { title: 'Candidates', cell: candidatesOf },
    { title: 'Work on the responding node', kind: 'details', cell: name => name.runningWork.join('; ') || '–' },
  ];
  return panel('Names', [filterField('Filter names', params), sortChoice(ORDERS, params)], pagedTable('names', columns, page,
    name => ({ key: name.name, 'data-name': name.name }), 'There are no named leaderships. @LeaderOnly(name = "…") declares one.', params));
}
