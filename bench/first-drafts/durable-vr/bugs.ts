// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'no-view-change-timeout': {
    summary:
      'A view change has no timeout, so the replicas wait for ever if the primary of the new view is down. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/hyperledger-labs/minbft/issues/180',
  },
  'recovery-needs-quorum': {
    summary:
      'A restarted replica waits for a majority of normal replicas although its state is durable, so replicas ' +
      'that restart together wait for each other. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/tigerbeetle/tigerbeetle/pull/426',
  },
  'misses-start-view': {
    summary:
      'A backup that has missed StartView does not ask for it, and stays in the view change. The report has two ' +
      'replicas, which deadlock; here the other two continue. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/tigerbeetle/tigerbeetle/pull/494',
  },
  'skips-committed-ack': {
    summary:
      'A backup does not acknowledge an op that it has committed, although a new primary may need that ' +
      "acknowledgement. In the report, further view changes end the stall; this version's primary never abdicates. " +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/tigerbeetle/tigerbeetle/pull/751',
  },
};
