import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  nodes: 3,
  // The default, last writer wins, loses acknowledged updates by design.
  options: { conflicts: 'crdt', type: 'set' },
  clients: {
    count: 3,
    keys: 3,
    target: 'random',
    operations: [
      { request: 'read' },
      { request: 'add', times: 10 },
      { request: 'add', args: { key: '$key', value: 'milk' } },
      { request: 'remove', args: { key: '$key', value: 'milk' } },
    ],
  },
  check: { consistency: 'eventual', model: 'set', settle: '1s' },
  finalReads: false,
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;
