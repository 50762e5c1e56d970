import type { ScenarioInput } from '../../../harness/schema/schema.js';
import { lose } from '../../../scenarios/paxos/workload.js';
import { put, write } from '../../../scenarios/quorum/workload.js';
import type { ScriptedRequest } from '../../../scenarios/shared/scripted-workload.js';
import { RAFT_WITNESSES } from './raft-witnesses.js';
import { adding, type Witness } from './witness.js';

const PAXOS: readonly Witness[] = [
  {
    // Without heartbeats, each node considers itself the distinguished proposer after 9 ms.
    bugs: [
      'adopts-last-promise',
      'forgets-promise',
      'keeps-own-value',
      'accepts-below-promise',
      'counts-promises-not-promisers',
    ],
    settings: ['cure=distinguished'],
    changes: ({ options, faults = [] }) => ({
      options: { ...options, heartbeatMs: 3 },
      faults: [...faults, lose({ types: ['Alive'] })],
    }),
  },
  {
    // The distinguished learner cannot announce the chosen value.
    bugs: ['adopts-last-promise', 'keeps-own-value'],
    settings: ['learners=distinguished'],
    changes: adding(lose({ types: ['Learned'] })),
  },
  {
    // n2 has not learned the chosen value, so it would report its vote to the restarted n1.
    bugs: ['reuses-ballot'],
    settings: ['learners=distinguished'],
    changes: adding(lose({ from: 'n2', to: 'n1', types: ['Phase1b'], at: '90ms' })),
  },
];

const elect = (at: string, target: string): ScriptedRequest => ({
  at,
  client: 'c2',
  request: 'elect',
  args: {},
  target,
});

const BULLY: readonly Witness[] = [
  {
    // n4's checks do not reach the restarted n5, so n4 does not step down.
    bugs: ['halts-nobody'],
    settings: ['quorum=true'],
    seed: '3',
    changes: adding(lose({ from: 'n4', to: 'n5', at: '2500ms', for: '500ms' })),
  },
  {
    // Requests start both elections.
    bugs: ['halts-lowest-first'],
    settings: ['electsAtStart=false'],
    changes: () => ({
      script: [elect('1010ms', 'n2'), elect('1036ms', 'n3')],
      faults: [{ do: 'crash', target: 'n3', at: '1s', for: '35ms' }],
    }),
  },
  {
    bugs: ['forgets-next-check'],
    settings: ['electsAtStart=false', 'electsAtStart=highest'],
    changes: ({ script = [] }) => ({ script: [elect('0ms', 'n2'), ...script] }),
  },
  {
    // The restarted n5 answers n3 while its Halt to the failed n4 times out, and fails before it has halted n3.
    bugs: ['waits-for-itself'],
    settings: ['quorum=true', 'electsAtStart=true', 'electsAtStart=highest'],
    changes: () => ({
      nodes: 5,
      faults: [
        { do: 'crash', target: ['n4', 'n5'], at: 0 },
        { do: 'crash', target: 'n1', when: { sent: 'NewCoordinator', node: 'n3' }, for: '40ms' },
        { do: 'restart', target: 'n5', when: { sent: 'NewCoordinator', node: 'n3' }, after: '10ms' },
        { do: 'crash', target: 'n5', when: { sent: 'Response', node: 'n5' } },
      ],
    }),
  },
];

const ZAB: readonly Witness[] = [
  { bugs: ['acknowledges-unsynced'], settings: ['finalizeWaitMs=0', 'synchronization=zookeeper'], seed: '4' },
  { bugs: ['updates-epoch-first'], settings: ['finalizeWaitMs=0'], seed: '2' },
];

/** Replaces `read` and `write`, which need timestamps, with `get` and `put`. */
function withContexts({ script = [] }: ScenarioInput): Partial<ScenarioInput> {
  const withContext = (request: ScriptedRequest): ScriptedRequest =>
    request.request === 'read'
      ? { ...request, request: 'get' }
      : { ...request, request: 'put', args: { ...(request.args as object), context: '$context' } };
  return { script: script.map(withContext) };
}

const QUORUM: readonly Witness[] = [
  {
    bugs: [
      'repairs-blindly',
      'forgets-hint-at-once',
      'values-beat-tombstones',
      'counts-acknowledgements-not-replicas',
      'answers-with-first-reply',
    ],
    settings: ['versions=dotted', 'versions=vectors'],
    changes: withContexts,
  },
  {
    // n3 has the key, but misses its second version.
    bugs: ['hashes-keys-only'],
    settings: ['versions=dotted', 'versions=vectors'],
    changes: () => ({
      nodes: 3,
      clients: undefined,
      script: [put('1s', 'c1', 'n1', 1), put('3s', 'c1', 'n1', 2)],
    }),
  },
  {
    // Without `hintedHandoff`, a node delivers hints only once it has seen a change of the ring, so n3 leaves first.
    bugs: ['ignores-ring-of-handoff'],
    settings: ['hintedHandoff=false'],
    changes: ({ options, script = [], faults = [] }) => ({
      nodes: 3,
      options: { ...options, ring: ['n1', 'n3'] },
      script: [{ at: '10ms', client: 'c5', request: 'leave', args: { node: 'n3' }, target: 'n1' }, ...script],
      faults: [...faults, { do: 'crash', target: 'n3', at: '50ms', for: '1500ms' }],
    }),
  },
  {
    // The delete overtakes the write on its way to n2.
    bugs: ['values-beat-tombstones'],
    settings: ['antiEntropyMs=0'],
    changes: () => ({
      script: [write('100ms', 'c1', 'n1', 'secret'), write('500ms', 'c1', 'n1', null)],
      faults: [{ do: 'link', from: 'n1', to: 'n2', rule: { latency: '1s' }, at: '50ms', for: '100ms' }],
    }),
  },
  {
    // The hints are not delivered, so only anti-entropy can repair the replica.
    bugs: ['values-beat-tombstones', 'hashes-keys-only'],
    settings: ['hintedHandoff=true'],
    changes: adding(lose({ types: ['Handoff'] })),
  },
];

const TWO_PHASE_COMMIT: readonly Witness[] = [
  {
    // The inquiry gets no answer, so the participant is still blocked when its decision is due.
    bugs: ['forgets-before-acknowledged'],
    settings: ['presume=nothing'],
    changes: () => ({ until: '30s' }),
  },
  {
    // n3 misses an abort, and is then told the presumed commit.
    bugs: ['forgets-before-acknowledged'],
    settings: ['presume=commit'],
    changes: () => ({
      script: [{ at: '10ms', client: 'c1', request: 'begin', args: { no: ['n2'] }, target: 'n1' }],
      faults: [{ do: 'partition', shape: { isolate: 'n3' }, when: { sent: 'Abort' }, for: '1s' }],
    }),
  },
];

export const WITNESSES: Readonly<Record<string, readonly Witness[]>> = {
  raft: RAFT_WITNESSES,
  paxos: PAXOS,
  bully: BULLY,
  zab: ZAB,
  quorum: QUORUM,
  'two-phase-commit': TWO_PHASE_COMMIT,
};
