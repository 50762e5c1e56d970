// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'prepares-once': {
    summary:
      'A new leader does not repeat a lost Prepare, and its heartbeats prevent another election. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/haraldng/omnipaxos/pull/101',
  },
  'asks-to-rejoin-once': {
    summary:
      "A restarted follower does not repeat a lost PrepareReq, and ignores the leader's entries until it is " +
      'prepared again. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/haraldng/omnipaxos/issues/68',
  },
};
