// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'waits-for-missing-primary': {
    summary:
      'A transaction whose primary key was never locked has no record, and nobody rolls it back, so its other locks ' +
      'stay. In the report a client resolves locks after their time to live, and here a shard does so at once. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/tikv/client-rust/issues/543',
  },
  'heartbeat-outlives-transaction': {
    summary:
      'A coordinator continues the heartbeats of a transaction that has timed out, so its locks never expire. The ' +
      'report is about a table lock in the Hive metastore. In this version, the rollback must be lost too. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/trinodb/trino/issues/8368',
  },
};
