import { bully } from '../../protocols/bully/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';

export const bullyIntro: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/intro',
  summary: 'The coordinator crashes, the next highest node is elected, and the old one returns and takes over.',
  teaches:
    'A node sends Election to all higher nodes. Each live one answers and holds its own election, and the node that ' +
    'gets no answer announces that it is the coordinator. Partition the nodes, and each side elects its own.',
  nodes: 5,
  options: { variant: 'textbook', electsAtStart: 'highest', callMs: 45, handoverMs: 45 },
  network: { latency: '20ms' },
  clocks: 'true',
  until: '5s',
  // The request stands for n2 noticing the crash first, which would otherwise depend on the seed.
  script: [{ at: '40ms', client: 'c1', request: 'elect', args: {}, target: 'n2' }],
  faults: [{ do: 'crash', target: 'leader', at: '35ms', for: '145ms' }],
};
