import { expect, it } from 'vitest';
import { ms, Simulation, type FaultNote, type SimulationConfig, type TraceEvent } from '../../../engine/index.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import { gossip } from '../gossip.js';
import { withFaultAction } from '../../../engine/trace/old-fault-sentences.js';

function faultEvents(config: Partial<SimulationConfig>): TraceEvent[] {
  const base = { protocol: gossip, nodes: 3, seed: '1', until: ms(5), trace: 'events' } as const;
  return [...new Simulation({ ...base, ...config }).run().trace!.events(['fault'])];
}

/** Returns the event as an earlier release wrote it, and as it is then loaded. */
function withSentenceOnly(event: TraceEvent): TraceEvent {
  const { action: _, manual: __, manualKind: ___, ...body } = event.body as unknown as FaultNote;
  return withFaultAction({ ...event, why: event.why?.replace('latency 0 µs', 'other latency'), body });
}

const pair = ['n1', 'n2'];
const instant = { constant: 0 };
const ON_NODES = [
  ...['crash', 'restart', 'pause', 'resume', 'stop', 'start', 'upgrade'].map((kind) => ({ do: kind })),
  { do: 'crash', disk: 'wiped', scope: 'process' },
  { do: 'slow', processing: instant },
  { do: 'clock', jump: -ms(1500) },
  { do: 'clock', driftPpm: -500, jump: 20 },
  { do: 'disk', how: 'full' },
  { do: 'disk', how: 'corrupt', noticed: false },
];
const ON_NETWORK = [
  { do: 'partition', shape: { groups: [pair, ['n2', 'n3']] } },
  { do: 'partition', shape: { from: pair, to: ['n3'] } },
  { do: 'partition', shape: { ring: 'majorities' } },
  { do: 'heal' },
  { do: 'heal', name: 'west' },
  { do: 'link', rule: { hold: true, loss: 0.25, duplicate: 1, corrupt: 0.5, latency: instant, bandwidth: 100 } },
  { do: 'link', from: pair, to: pair, types: ['A', 'B'], rule: {}, bothWays: true },
];

it.each([...ON_NODES.map((action) => [action, { target: pair }]), ...ON_NETWORK.map((action) => [action, {}])])(
  'both events of a fault carry %j, and the same is recovered from the sentence of an old trace',
  (action, target) => {
    const events = faultEvents({ faults: [{ ...action, ...target, at: 1, for: 1 } as never] });
    expect(events.map(({ name }) => name)).toEqual(['begin', 'end']);
    for (const event of events) {
      expect((event.body as unknown as FaultNote).action).toStrictEqual(action);
      expect(faultNoteOf(event)).toStrictEqual(event.body);
      const withoutDistributions = JSON.parse(JSON.stringify(event.body).replaceAll(JSON.stringify(instant), '{}'));
      expect(faultNoteOf(withSentenceOnly(event))).toStrictEqual(withoutDistributions);
    }
  },
);

it('an action has names in place of its selectors', () => {
  const [event] = faultEvents({ faults: [{ do: 'partition', shape: { isolate: { not: pair } }, name: 'west' }] });
  const action = { do: 'partition', shape: { groups: [['n3'], pair] }, name: 'west' };
  for (const one of [event!, withSentenceOnly(event!)]) expect(faultNoteOf(one).action).toStrictEqual(action);
});

it('a manual action that is not a fault has a description and no action', () => {
  const [event] = faultEvents({ interventions: [{ do: 'advance', node: 'n1', by: 5, afterTime: 1 }] });
  const note = { fault: 1, family: 'link', nodes: ['n1'], manual: 'the clock of n1 goes on by 5 µs' };
  expect(faultNoteOf(event!)).toStrictEqual({ ...note, manualKind: 'advance' });
  expect(faultNoteOf(withSentenceOnly(event!))).toStrictEqual(note);
});

it.each([
  { do: 'from-a-later-release' },
  { do: 'constructor' },
  { do: 'link' },
  { do: 'link', rule: {}, types: 7 },
  { do: 'partition', shape: 'ring' },
  'crash',
])('the action %j in a file is ignored', (action) => {
  const event: TraceEvent = { id: 4, time: 0, kind: 'fault', node: null, cause: 0, body: { action, nodes: 7 } };
  expect(faultNoteOf(event)).toStrictEqual({ fault: -4, family: 'fault', nodes: [] });
});
