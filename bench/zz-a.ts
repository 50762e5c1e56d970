// @ts-nocheck
import { defineScenario, protocolNamed } from '../harness/index.js';
import { fuzzSeed } from '../analysis/search/index.js';
const s = defineScenario({
  name: 'x',
  summary: 'x',
  protocol: protocolNamed('multi-paxos'),
  nodes: 5,
  until: '6s',
  clients: { count: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: { strategies: 'walk', endings: ['deaf'], nodesMin: 5 },
});
const o = fuzzSeed(s, '11', { settings: {} });
console.log(
  o.verdict,
  o.cause,
  o.digest,
  o.warnings?.map((w) => w.message),
  o.checks
    .filter((c) => !c.runs)
    .map((c) => c.check)
    .join(),
);
for (let i = 1; i < 200; i++) {
  const o = fuzzSeed(s, '' + i, { settings: {} });
  if (o.verdict !== 'ok') {
    console.log(i, o.cause);
    if (o.cause === 'read stalled') break;
  }
}
