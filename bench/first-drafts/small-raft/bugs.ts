// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'remembers-leader': {
    summary:
      'A pre-candidate still believes in its old leader, and so refuses the pre-votes of the others. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/etcd-io/etcd/pull/8334',
  },
  'ignores-refusal-term': {
    summary:
      'A pre-candidate does not adopt the later term of a refusal. A server with a longer log and a server with a ' +
      'later term then refuse each other. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/databendlabs/openraft/issues/1796',
  },
  'deaf-leader-stays': {
    summary:
      'A leader that hears from no majority does not step down, and its heartbeats prevent an election. The stall ' +
      'lasts only as long as the one-way partition. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/cockroachdb/cockroach/pull/79699',
  },
  'endless-transfer': {
    summary:
      'A transfer of leadership has no timeout. If the target never takes over, the leader serves reads but ' +
      'refuses every write. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/databendlabs/openraft/issues/1747',
  },
  'waits-for-snapshot': {
    summary:
      'The leader pauses replication while a snapshot is in flight, and never notices that the snapshot was lost. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/etcd-io/etcd/pull/12695',
  },
  'leaks-window': {
    summary:
      'Only a response frees the flow-control window, so lost appends fill it and the follower gets no more ' +
      'entries. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/matrixarkai/TemporalStore/pull/114',
  },
  'idle-purged': {
    summary:
      'A leader whose whole log is compacted sends no snapshot, so a follower stays behind until the next write. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/databendlabs/openraft/issues/1828',
  },
  'keeps-conflict': {
    summary:
      'A follower that installs a snapshot keeps a conflicting entry at its last index, and rejects every append ' +
      'that follows the snapshot. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/hashicorp/raft/issues/697',
  },
};
