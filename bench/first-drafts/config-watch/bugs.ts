// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'compacts-last-deletion': {
    summary:
      'A compaction at the revision of a deletion discards that deletion, although a watch may still start there. ' +
      'In this version, the primary compacts periodically. ' +
      'Origin: published.',
    property: 'Faithful Caches',
    source: 'https://github.com/etcd-io/etcd/issues/18089',
  },
  'restore-skips-watches': {
    summary:
      'A member that has fallen behind the log installs a snapshot, and its open watches never get the changes in ' +
      'between. ' +
      'Origin: published.',
    property: 'Faithful Caches',
    source: 'https://github.com/etcd-io/etcd/issues/8411',
  },
  'restore-rewinds-watches': {
    summary:
      'A member that installs a snapshot moves every watch to its own revision, even one that an agent has opened ' +
      'at a later revision, so that agent gets old changes again. ' +
      'Origin: published.',
    property: 'Monotonic Caches',
    source: 'https://github.com/etcd-io/etcd/pull/20281',
  },
  'lists-at-any-revision': {
    summary:
      'An agent whose watch has failed lists again at a member that lags, and goes back in time. In this version, ' +
      'only a compaction makes it list again. ' +
      'Origin: published.',
    property: 'Monotonic Caches',
    source: 'https://github.com/kubernetes/kubernetes/pull/67998',
  },
};
