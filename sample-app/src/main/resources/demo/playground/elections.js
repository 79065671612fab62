/** The algorithms by their name in a plan. A description has two lines: how a node is elected, and what follows from that. */
export const ELECTIONS = {
  ballot: {
    title: 'Ballot Leader Election',
    round: 'ballot',
    description: [
      'A node that reaches a quorum without a working leader takes over with a higher ballot.',
      'Its log does not matter, because it fetches the missing entries after the election.',
    ],
  },
  raft: {
    title: 'Raft',
    round: 'term',
    description: [
      'After a random timeout without a leader, a node starts a new term and requests votes.',
      'Nodes reject a candidate whose log is behind theirs, and a higher term deposes the leader.',
    ],
  },
  'raft-checked': {
    title: 'Raft with pre-vote and check-quorum',
    round: 'term',
    description: [
      'As in Raft, but a node starts a new term only if a quorum would vote for it.',
      'A leader steps down when no quorum has responded for an election timeout.',
    ],
  },
  epoch: {
    title: 'Epoch voting',
    round: 'term',
    description: [
      'After a random timeout, a node starts a new term (epoch) and requests votes, with any log.',
      'Nodes ignore older terms, so a leader that is cut off does not learn of its successor.',
    ],
  },
};
