// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'silence-counts-as-active': {
    summary:
      'If the question whether a transaction is active times out, its locks are kept. In the report the compute ' +
      'node is too slow to answer, and here it must stay down. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/matrixorigin/matrixone/issues/25279',
  },
  'promotes-ended-waiter': {
    summary:
      'A waiter becomes the holder of a lock although its transaction is not found, so nothing releases the lock. A ' +
      'review of the cited change shows this with an injected error. Here, the transaction has ended while it ' +
      'waited. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/matrixorigin/matrixone/pull/26698',
  },
};
