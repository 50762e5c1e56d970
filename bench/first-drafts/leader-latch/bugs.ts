// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'deletes-entry-once': {
    summary:
      'A disconnected leader tries only once to delete its entry. If its session survives, the entry stays first ' +
      'and nobody leads. In this version, a lost message stands for the failed call. ' +
      'Origin: published.',
    property: 'Agreed Leader',
    source: 'https://github.com/apache/curator/issues/723',
  },
  'ignores-missing-folder': {
    summary:
      'After all sessions have expired, the store removes the empty folder. A candidate that reconnects ignores the ' +
      'error for the missing folder, and never joins again. The report has one candidate, and this version has ' +
      'three. ' +
      'Origin: published.',
    property: 'Agreed Leader',
    source: 'https://github.com/apache/fluss/pull/4382',
  },
};
