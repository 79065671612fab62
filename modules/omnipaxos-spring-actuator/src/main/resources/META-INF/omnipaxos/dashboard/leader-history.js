/** Who led the cluster when, as the responding node saw it. */
import { h } from './dom.js';
import { drawScale } from './lanes.js';
import { choice, panel } from './parts.js';
import { moment, span, time } from './text.js';

const MOST_CHANGES = 12;
const RANGES = { 600: '10 minutes', 60: 'minute', 3600: 'hour', 86400: 'day' };
const DEFAULT_RANGE = '600';

/** The breakdown of a failover that a node appends to the reason of a new leader. It begins with the detection time. */
const FAILOVER = / \(noticed after (\d+) ms.*\)$/;

function detectionMillis(change) {
  return Number(FAILOVER.exec(change?.reason ?? '')?.[1] ?? 0);
}

/**
 * Who led from when to when, the oldest first; nobody where the leader is null. A leadership ends with its last heartbeat: the node detects
 * the loss later, and much later if it was paused.
 */
function leaderships(changes, now) {
  const starts = changes.map((change, index) => Math.max(
    Date.parse(change.at) - (change.leader === null ? detectionMillis(changes[index + 1]) : 0),
    Date.parse(changes[Math.max(0, index - 1)].at)));
  return changes.map((change, index) => ({ leader: change.leader, from: starts[index], until: starts[index + 1] ?? now }));
}

/** A row for each node with its leaderships, and one for the time without a leader. */
function timeline(changes, now, range, cluster) {
  const start = now - range;
  const place = at => 100 * (Math.max(at, start) - start) / range;
  const all = leaderships(changes, now).filter(each => each.until > start);
  const row = (leader, title, className) => [h('span', title), h('div.row', all.filter(each => each.leader === leader).map(({ from, until }) => h('span', {
    class: className,
    style: { left: `${place(from)}%`, width: `${place(until) - place(from)}%` },
    title: `${time(from)}, for ${span(until - from)}`,
  })))];
  const pids = new Set([...cluster.members.map(member => member.pid), ...all.map(each => each.leader).filter(Boolean)]);
  const description = all.map(({ leader, from, until }) =>
    `${leader === null ? 'nobody' : cluster.nameOf(leader)} from ${time(from)} for ${span(until - from)}`).join('; ');
  return h('div.timeline', { id: 'timeline', role: 'img', 'aria-label': description || 'No node has led yet' },
    [...pids].map(pid => row(pid, cluster.nameOf(pid), `led ${cluster.colourOf({ pid })}`)),
    row(null, 'no leader', 'nobody'),
    h('div.scale', drawScale(start, now)));
}

function explain(change, before, cluster) {
  if (change.leader === null) {
    return `no leader: ${cluster.withNames(change.reason)}`;
  }
  // The reason mostly says who leads as well.
  const [, leads, rest] = /^((?:this node|node \d+(?: \(.*?\))?) leads)?(.*)$/s.exec(change.reason.replace(FAILOVER, ''));
  const detection = detectionMillis(change);
  const gap = before?.leader !== null ? ''
    : `, after ${span(Date.parse(change.at) - Date.parse(before.at) + detection)} without a leader`
      + (detection ? ` known to this node, including ${span(detection)} of detection time` : '');
  return `${cluster.nameOf(change.leader)} leads${leads ? '' : ': '}${cluster.withNames(rest)}${gap}`;
}

export function leaderHistory({ node: { pid, changes }, at }, { cluster, params }) {
  const range = Object.hasOwn(RANGES, params.range) ? params.range : DEFAULT_RANGE;
  const lines = changes.map((change, index) =>
    h('li', { key: `${change.at} ${change.leader}` }, h('time', moment(change.at)), explain(change, changes[index - 1], cluster)));
  return panel(`Leader history, as seen by ${cluster.nameOf(pid)}`, choice('Show the last', 'range', RANGES, range),
    h('div.padded', timeline(changes, Date.parse(at), 1000 * range, cluster), h('ol.changes', { id: 'changes' }, lines.slice(-MOST_CHANGES).reverse())));
}
