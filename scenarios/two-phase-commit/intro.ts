import type { ScenarioInput } from '../../harness/schema/schema.js';

const transaction = { client: 'c1', request: 'begin', args: { no: [] }, target: 'n1' };

export const intro: ScenarioInput = {
  name: 'two-phase-commit/intro',
  summary: 'One transaction commits. In the next, the coordinator crashes and blocks the participants.',
  teaches:
    'The coordinator collects votes, and commits only if all are Yes. A participant that has voted Yes may not ' +
    'decide on its own, so it waits for as long as the coordinator is down. The restarted coordinator finds no ' +
    'decision in its log, and aborts.',
  nodes: 4,
  options: { timeoutMs: 45 },
  network: { latency: '20ms' },
  clocks: 'true',
  until: '1s',
  script: [
    { ...transaction, at: '0ms' },
    { ...transaction, at: '100ms' },
  ],
  // The Yes votes of the second transaction are in flight.
  faults: [{ do: 'crash', target: 'n1', at: '150ms', for: '150ms' }],
};
