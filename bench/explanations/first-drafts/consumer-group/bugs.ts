// The mistakes that can be switched on. Each one adapts a public report to this smaller design.
export const bugs = {
  'commits-without-group': {
    summary: 'A coordinator that has lost its group accepts a commit of any generation.',
    property: 'linearizable',
    source: 'https://github.com/apache/kafka/pull/221',
  },
  'eviction-keeps-generation': {
    summary: 'A timeout ends a member without a new generation, so nothing fences it. The report is about producers.',
    property: 'linearizable',
    source: 'https://github.com/apache/kafka/pull/4137',
  },
  'expires-while-rebalancing': {
    summary:
      'The coordinator trusts its list of subscriptions during a rebalance, and deletes offsets that are in use.',
    property: 'linearizable',
    source: 'https://github.com/linkedin/kafka/pull/488',
  },
  'fenced-worker-stays-out': {
    summary: 'A worker whose generation is refused never joins the group again.',
    property: 'progress',
    source: 'https://github.com/apache/kafka/pull/4290',
  },
};
