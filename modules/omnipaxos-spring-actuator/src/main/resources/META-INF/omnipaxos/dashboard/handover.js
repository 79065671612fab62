/** Changing the cluster's leader, which only that node can do, and the standby of any node. */
import { actionButton } from './actions.js';
import { h } from './dom.js';

const CONSEQUENCE = 'Running leader-only work is drained first. Jobs without a name then continue on the new leader, with a higher token.';

const reachesLeader = cluster => cluster.responders.includes(cluster.leader?.pid);

/** "Resign" for the leader, and "Make leader" for a node that could follow it. `from` makes sure that a later leader is not deposed instead. */
export function handoverButton({ pid, reachable, standby }, context) {
  const { cluster } = context;
  const name = cluster.nameOf(pid);
  const from = cluster.leader?.pid;
  const action = pid === from
    ? { label: 'Resign', question: `Let ${name} resign as the leader?`, fields: { action: 'resign', from } }
    : reachable && !standby && { label: 'Make leader', question: `Make ${name} the leader?`, fields: { action: 'transfer', from, to: pid } };
  return action && reachesLeader(cluster) && actionButton({ ...action, target: name, consequence: CONSEQUENCE }, context);
}

export function standbyButton({ pid, name, reachable, standby }, context) {
  const action = standby ? { label: 'Resume', fields: { action: 'resume-node', node: pid } } : reachable && {
    label: 'Standby',
    question: `Put ${name} on standby?`,
    consequence: 'It hands over its leadership, names and keys, and takes none until it is resumed or restarted. '
      + 'Runs of jobs finish first, and other work gets the drain timeout. The node still votes, and serves locks and maps.',
    fields: { action: 'standby', node: pid },
  };
  return actionButton(action && { ...action, key: 'standby', target: name }, context);
}

/** A link to the leader's own page, unless requests reach the leader already. */
export function leaderLink({ node, page }, cluster) {
  const url = node.leader?.url ?? '';
  return !reachesLeader(cluster) && /^https?:/.test(url)
    && h('a', { id: 'leader-page', href: url.replace(/\/$/, '') + page + location.hash }, `Open the view of the leader, ${cluster.nameOf(node.leader.pid)}`);
}
