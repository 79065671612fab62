/** The nodes of the cluster by name, and who has led it. */
import { actionColumn } from './actions.js';
import { h } from './dom.js';
import { handoverButton, leaderLink, standbyButton } from './handover.js';
import { leaderHistory } from './leader-history.js';
import { badge, nodeLabel, panel } from './parts.js';
import { readFollowedState } from './responders.js';
import { table } from './table.js';
import { millis, moment, roughly } from './text.js';

export const load = readFollowedState;

function statusOf({ reachable, standby }) {
  return reachable && standby ? [badge('STANDBY'), h('small', standby.workLeft ? 'Its work has left' : 'It still has work')] : badge(reachable ? 'REACHABLE' : 'UNREACHABLE');
}

export function render(state, context) {
  const { cluster } = context;
  const columns = [
    { title: 'Node', kind: 'subject', cell: member => [h('b', nodeLabel(member, cluster)), cluster.isEmbedded && h('small', `pid ${member.pid}`)] },
    { title: 'Status', kind: 'status', cell: statusOf },
    { title: 'Role', cell: member => (member.pid === cluster.leader?.pid ? h('b', 'Leader') : member.reachable ? 'Follower' : '–') },
    { title: 'Version', cell: member => [member.applicationVersion, member.version && h(member.applicationVersion ? 'small' : 'span', `OmniPaxos ${member.version}`)] },
    { title: 'Uptime', cell: member => (member.uptime && member.reachable ? [roughly(millis(member.uptime)), h('small', `since ${moment(member.startedAt)}`)] : '–') },
    actionColumn(context, member => [handoverButton(member, context), ' ', standbyButton(member, context)]),
  ];
  return [
    panel('Nodes', state.node && leaderLink(state, cluster), table('nodes', columns, cluster.members, member => ({ key: member.pid, 'data-name': member.name }))),
    state.node && leaderHistory(state, context),
  ];
}
