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

export function render(page, { cluster, params }) {
  const columns = [
    { title: 'Name', kind: 'subject', cell: name => h('b', name.name) },
    { title: 'Holder', cell: name => (name.holder ? nodeLabel(name.holder, cluster) : badge('VACANT')) },
    { title: 'Token', cell: name => name.fencingToken ?? '–' },
    { title: 'Candidates', cell: candidatesOf },
    { title: 'Work on the responding node', kind: 'details', cell: name => name.runningWork.join('; ') || '–' },
  ];
  return panel('Names', [filterField('Filter names', params), sortChoice(ORDERS, params)], pagedTable('names', columns, page,
    name => ({ key: name.name, 'data-name': name.name }), 'There are no named leaderships. @LeaderOnly(name = "…") declares one.', params));
}
