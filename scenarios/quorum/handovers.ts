import type { ScriptedRequest } from '../shared/scripted-workload.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { ceases, happens, never, servedWithin } from '../shared/liveness-properties.js';
import { scriptedSetup, read, regularStore, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const KEYS = ['x', 'y', 'z'];

function change(at: string, client: string, request: 'join' | 'leave', node: string): ScriptedRequest {
  return { at, client, request, args: { node }, target: 'n1' };
}

/** Each key has a single replica, initially on n1. */
function singleCopies(...changes: ScriptedRequest[]) {
  return {
    ...scriptedSetup,
    nodes: 2,
    until: '3s',
    options: { n: 1, r: 1, w: 1, ring: ['n1'], antiEntropyMs: 0, handoffMs: 100, settledAfterMs: 2_500 },
    script: [
      ...KEYS.map((key, i) => ({ ...write('50ms', 'c1', 'n1', null), args: { key, value: i + 1 } })),
      ...changes,
      ...KEYS.map((key) => ({ ...read('2500ms', 'c1', 'n2'), args: { key } })),
    ],
    check: { ...regularStore, leaveOut: ['join', 'leave'] },
  } satisfies Partial<ScenarioInput>;
}

const replaced = singleCopies(change('300ms', 'c2', 'join', 'n2'), change('600ms', 'c2', 'leave', 'n1'));

const replacedNode: ScenarioInput = {
  ...replaced,
  name: 'quorum/replaced-node',
  summary: 'n2 joins and n1, which holds the only copy of each key, leaves. Hinted handoff is off.',
  teaches: 'Keys move to their new replicas when the ring changes, even without hinted handoff or anti-entropy.',
  options: { ...replaced.options, hintedHandoff: false, batchMax: 1 },
  properties: [
    happens('n2 learns of the new ring', { mark: 'ring-changed', node: 'n2', detail: { members: 2 } }, '320ms'),
    ...KEYS.map((key) => happens(`n1 deletes ${key}`, { mark: 'gave-away', node: 'n1', detail: { key } }, '1s')),
    never('n2 keeps its keys', { mark: 'gave-away', node: 'n2' }),
    happens('handovers are confirmed', { mark: 'handed-off' }, '1s'),
    ceases('handovers end', { mark: 'handed-off' }, '1500ms'),
    ...servedWithin('50ms', 'c1', 'c2'),
  ],
  swarm: NO_ADDED_FAULTS,
};

const rejoiningNode: ScenarioInput = {
  ...singleCopies(
    // n2 leaves again before n1 has synced the hints that it created for n2.
    change('200ms', 'c2', 'join', 'n2'),
    change('205ms', 'c3', 'leave', 'n2'),
    change('400ms', 'c2', 'join', 'n2'),
    change('800ms', 'c2', 'leave', 'n2'),
    change('1300ms', 'c2', 'join', 'n2'),
  ),
  name: 'quorum/rejoining-node',
  summary:
    'n2 joins three times and leaves twice. Its acknowledgement of a handoff arrives only after it has left and ' +
    'rejoined.',
  teaches:
    'A node deletes a key only if the current ring assigns it to other nodes, and deletes a hint only if the handoff ' +
    'was acknowledged under the current ring. The late acknowledgement is for keys that n2 has since handed back.',
  disk: { syncLatency: '20ms' },
  faults: [
    { do: 'link', from: 'n2', to: 'n1', types: ['HandedOff'], rule: { hold: true }, at: 0, for: '1600ms' },
    { do: 'link', from: 'n1', to: 'n2', types: ['Handoff'], rule: { loss: 1 }, at: '1250ms', for: '600ms' },
  ],
  properties: [ceases('handovers end', { mark: 'handed-off' }, '500ms')],
};

const standIns: ScenarioInput = {
  ...scriptedSetup,
  name: 'quorum/stand-ins',
  summary: 'Two of a key’s three replicas are down, and writes need three acknowledgements from a sloppy quorum.',
  teaches:
    'Each unreachable replica gets its own fallback node. The first write waits for replicaTimeoutMs. The second ' +
    'goes to the fallback nodes immediately, because the coordinator now suspects both replicas.',
  nodes: 5,
  options: { sloppy: true, w: 3, antiEntropyMs: 0 },
  until: '1s',
  script: [write('100ms', 'c1', 'n1', 1), write('300ms', 'c2', 'n1', 2), read('400ms', 'c2', 'n1')],
  faults: [{ do: 'crash', target: ['n2', 'n3'], at: 0 }],
  properties: [
    ...servedWithin('100ms', 'c1'),
    ...servedWithin('30ms', 'c2'),
    never('n5 needs no stand-in', { mark: 'asked-stand-in', detail: { owner: 'n5' } }),
  ],
};

export const handoverScenarios = [standIns, replacedNode, rejoiningNode];
