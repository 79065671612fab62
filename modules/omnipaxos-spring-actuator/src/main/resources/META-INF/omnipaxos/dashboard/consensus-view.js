/** Ballots, log indexes and links of one node. They have meaning only in embedded mode. */
import { actionColumn } from './actions.js';
import { linksOf, showCluster } from './cluster.js';
import { h } from './dom.js';
import { handoverButton, leaderLink } from './handover.js';
import { leaderHistory } from './leader-history.js';
import { badge, facts, panel } from './parts.js';
import { readFollowedState } from './responders.js';
import { table } from './table.js';
import { ballot, millis, moment, span } from './text.js';

export const load = readFollowedState;

/** A node in a word or two, as the responding node knows it. */
function markOf(pid, node) {
  const peer = node.peers.find(each => each.pid === pid);
  if (peer && !peer.reachable) {
    return { pid, kind: 'gone', words: 'not reachable' };
  }
  const isLeader = node.leader?.pid === pid && (peer || node.isLeader);
  return { pid, kind: isLeader ? 'leader' : 'follower', words: `${isLeader ? 'leads' : 'follows'}${peer ? '' : ', this node'}` };
}

function members(node, cluster) {
  const { id, nodes, readQuorumSize, writeQuorumSize } = node.configuration;
  const pids = [...new Set([node.pid, ...nodes])].sort((one, other) => one - other);
  const drawing = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  Object.entries({ id: 'cluster', class: 'cluster', role: 'img' }).forEach(([name, value]) => drawing.setAttribute(name, value));
  showCluster(drawing, pids.map(pid => ({ ...markOf(pid, node), name: cluster.nameOf(pid) })), linksOf([node]));
  return panel('Members and links', null, h('div.padded', drawing, h('small', { id: 'quorums' },
    `Members: ${nodes.join(', ')} (configuration ${id}). ${readQuorumSize} must take part in an election, ${writeQuorumSize} in a decision.`)));
}

/** A lease that nobody has seen renewed has run out by now. */
function lease({ node, leaseMillis }, isStale) {
  if (!node.leaseRemaining) {
    return 'not held here';
  }
  const remaining = isStale ? 0 : millis(node.leaseRemaining);
  const text = remaining > leaseMillis ? `${span(remaining)} left, extended for long work` : `${span(remaining)} of ${span(leaseMillis)} left`;
  return [text, h('span.meter', h('span', { style: { width: `${Math.min(100, 100 * remaining / leaseMillis)}%` } }))];
}

function thisNode(state, context) {
  const { node, work } = state;
  const { cluster } = context;
  const since = node.changes.findLast(change => change.leader !== null);
  return panel(`State of ${cluster.nameOf(node.pid)}`, [leaderLink(state, cluster), node.isLeader && handoverButton(node, context)],
    node.withoutVote && h('div.callout.warn', h('p', node.withoutVote)),
    facts([
      ['Leader', node.leader ? `${cluster.nameOf(node.leader.pid)}${since ? ` since ${moment(since.at)}` : ''}` : 'none known'],
      ['Lease', lease(state, context.isStale)],
      ['Fencing token', node.fencingToken ?? '–'],
      ['Promised ballot', ballot(node.promise, cluster.nameOf)],
      ['Accepted log index', node.log.acceptedIndex],
      ['Decided log index', node.log.decidedIndex],
      ['Compacted log index', node.log.compactedIndex],
      ['Election', node.election],
      ['Running leader-only work', work.join('; ') || 'none'],
    ]));
}

function links(node, context) {
  const { cluster } = context;
  return panel('Links', null, table('peers', [
    { title: 'Node', kind: 'subject', cell: peer => h('b', cluster.nameOf(peer.pid)) },
    { title: 'Link', kind: 'status', cell: peer => (peer.reachable ? badge('REACHABLE') : [badge('UNREACHABLE'), h('small', peer.error ?? 'not reached yet')]) },
    { title: 'Round trip', cell: peer => (peer.reachable ? span(millis(peer.roundTrip)) : '–') },
    { title: 'Last message', cell: peer => (peer.lastContact ? `${span(millis(peer.lastContact))} ago` : 'none yet') },
    { title: 'Follows', cell: peer => (peer.reachable && peer.leader?.pid ? cluster.nameOf(peer.leader.pid) : '–') },
    { title: 'Address', cell: peer => peer.url ?? '–' },
    node.isLeader && actionColumn(context, peer => handoverButton(peer, context)),
  ], node.peers, peer => ({ key: peer.pid })));
}

export function render(state, context) {
  const { node } = state;
  if (!node || !context.cluster.isEmbedded) {
    return panel('Consensus', null, h('p.empty', node ? 'In database mode, the database orders the log. There are no ballots or links.' : 'This node has not started yet.'));
  }
  return [h('div.halves', members(node, context.cluster), thisNode(state, context)), node.peers.length > 0 && links(node, context), leaderHistory(state, context)];
}
