import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  nodes: 5,
  // The default style also pushes, which would hide a mistake in pulling.
  options: { style: 'pull', repairedAfterMs: 12_000 },
  clients: {
    count: 3,
    keys: 3,
    target: 'random',
    stop: '10s',
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  progress: '2s',
  until: '15s',
} satisfies Partial<ScenarioInput>;
