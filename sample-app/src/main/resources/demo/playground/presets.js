import { Scenario } from './scenario.js';

/** With this seed node 5 leads first, whatever the election is. */
const FIVE = 'seed 7\nnodes 5\nlatency-nanos 40000000\nspread 0.5\n';

const cutAllBut = (at, hub) => [1, 2, 3, 4, 5]
  .flatMap(a => [1, 2, 3, 4, 5].filter(b => a < b && a !== hub && b !== hub).map(b => `${at} cut-both ${a} ${b}`))
  .join('\n');

/** Each begins shortly before its first fault. */
export const PRESETS = [
  { id: 'crash', title: 'The leader crashes', time: 2600, elections: ['ballot', 'raft'],
    plan: `${FIVE}3000 crash 5\n9000 start 5\n`,
    watch: 'Node 5 crashes at 3 s. The others elect a successor only after its lease has expired. At 9 s it returns as a follower.' },
  { id: 'quorum-loss', title: 'Quorum loss: only links to node 2 remain', time: 2600, elections: ['ballot', 'raft'],
    plan: `${FIVE}${cutAllBut(3000, 2)}\n`,
    watch: 'From 3 s, only node 2 reaches a quorum. Ballot Leader Election elects it at once, while in Raft the others keep raising the term.' },
  { id: 'constrained', title: 'Constrained: only outdated node 2 has a quorum', time: 2800, elections: ['ballot', 'raft'],
    plan: `${FIVE}3000 cut-both 2 5\n3050 put 5 5\n${cutAllBut(3350, 2)}\n3350 isolate 5\n`,
    watch: 'Node 2 misses some entries, and is then the only node that reaches a quorum. Ballot Leader Election elects it, but Raft rejects its log.' },
  { id: 'chained', title: 'Chained: the link between nodes 1 and 5 fails', time: 2600, elections: ['ballot', 'raft'],
    plan: `${FIVE}3000 cut-both 1 5\n`,
    watch: 'From 3 s, node 1 cannot reach the leader. Ballot Leader Election keeps node 5, while in Raft node 1 deposes it with a higher term.' },
  { id: 'split-brain', title: 'Split brain: the old leader is isolated', time: 2600, elections: ['ballot', 'epoch'],
    plan: `${FIVE}3000 isolate 5\n9000 heal\n`,
    watch: 'Node 5 is isolated from 3 s to 9 s. With epoch voting, two nodes consider themselves the leader, but only one holds the lease.' },
  { id: 'late-vote', title: 'A vote arrives after the election', time: 2600, elections: ['raft', 'epoch'],
    plan: `${FIVE}2900 slow-link 1 2 3000000\n2900 slow-link 1 3 3000000\n2900 slow-link 1 4 3000000\n3000 crash 5\n8000 heal\n`,
    watch: 'Node 5 crashes, and the messages of node 1 take 3 s. Node 3 wins without that vote, which changes nothing when it arrives.' },
  { id: 'healthy', title: 'No faults', time: 0, elections: ['ballot', 'raft'], plan: FIVE,
    watch: 'The nodes start, elect node 5 and grant it a lease. Click a node or a link to add faults.' },
];

/** Returns the preset that has exactly this scenario, if there is one. */
export function presetOf(scenario) {
  return PRESETS.find(each => new Scenario(each.plan).toString() === scenario.toString());
}
