import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { happenedBefore, vectorClocks } from '../../../engine/trace/vector-clock.js';
import { readYamlScenario } from '../../../harness/index.js';
import { buildRunModel, type RunModel } from '../../../analysis/report/model/run-model.js';
import { EXPORTS } from '../../../analysis/report/exports/exports.js';
import type { Stretch } from '../../../analysis/report/exports/stretch.js';
import { perfettoEvents, perfettoProblems, shivizEvents, shivizProblems } from './export-rules.js';
import { recordedRun, recordedSimulation } from '../../visualizer/recorded-run.js';

function raftRun(fields: string): RunModel {
  const scenario = readYamlScenario(`name: a/b\nsummary: A run.\nprotocol: raft\nnodes: 3\n${fields}`, 'run.yaml');
  return buildRunModel(recordedSimulation(scenario, { seed: '1' }, {}).record);
}

const WRITES = 'count: 2, operations: [{ request: write }], timeout: 60ms';
const RUNS = {
  'a partition and a crash': buildRunModel(recordedRun({}, { until: '2800ms' })),
  'messages microseconds apart': raftRun('until: 600ms\nnetwork: { latency: { uniform: [1000us, 1010us] } }'),
  'no latency': raftRun(`until: 400ms\nnetwork: { latency: 0, duplicate: 0.3 }\nclients: { ${WRITES}, rate: 50 }`),
  'overlapping operations, and a crash during a pause': raftRun(`until: 900ms
network: { latency: { uniform: [1ms, 30ms] }, loss: 0.1, duplicate: 0.2 }
clients: { ${WRITES}, rate: 60 }
faults:
  - { do: pause, target: all, at: 400ms, for: 100ms }
  - { do: crash, target: n1, at: 450ms, for: 7us }`),
};

/**
 * Calls `check` for the whole run, and for random time ranges that start and end at or within a few microseconds of an
 * event.
 */
async function forStretches(model: RunModel, check: (stretch: Stretch) => void): Promise<void> {
  const times = model.events.filter(({ node }) => node !== null).map(({ time }) => time);
  const margin = fc.constantFrom(0, 1, 7, 500);
  const stretch = fc
    .tuple(fc.nat(times.length - 1), fc.nat(300), margin, margin)
    .map(([at, length, before, after]) => ({
      from: Math.max(0, times[at]! - before),
      until: (times[at + length] ?? model.endTime) + after,
    }));
  await fc.assert(fc.property(stretch, check), {
    seed: 1,
    numRuns: 12,
    examples: [[{ from: 0, until: model.endTime }]],
  });
}

describe.each(Object.entries(RUNS))('a run with %s', (_, model) => {
  const isIn = ({ from, until }: Stretch, time: number): boolean => time >= from && time <= until;

  it('exports every time range as a valid ShiViz log that preserves events and causal order', async () => {
    const whole = [...vectorClocks(model.events)];
    await forStretches(model, (stretch) => {
      const file = EXPORTS.shiviz.text(model, stretch);
      expect(shivizProblems(file)).toEqual([]);
      const order = (clocks: readonly Readonly<Record<string, number>>[]): string[] =>
        clocks.slice(0, 25).map((a) =>
          clocks
            .slice(0, 50)
            .map((b) => Number(happenedBefore(a, b)))
            .join(''),
        );
      const original = whole.filter(([{ time }]) => isIn(stretch, time)).map(([, clock]) => clock);
      const exported = shivizEvents(file).map(({ clock }) => clock);
      expect([exported.length, order(exported)]).toEqual([original.length, order(original)]);
    });
  });

  it('exports every time range as a valid Perfetto trace with a flow for each message', async () => {
    const sentAt = (msg: number): number => model.timeOf(model.messages.sends.get(msg)!);
    await forStretches(model, (stretch) => {
      const file = EXPORTS.perfetto.text(model, stretch);
      expect(perfettoProblems(file)).toEqual([]);
      const delivered = model.events.filter(
        ({ kind, time, msg }) => kind === 'deliver' && isIn(stretch, time) && isIn(stretch, sentAt(msg!)),
      );
      expect(perfettoEvents(file).filter(({ ph }) => ph === 'f')).toHaveLength(delivered.length);
    });
  });
});

it('Perfetto accepts hundreds of simultaneous events at one node', () => {
  const record = RUNS['no latency'].record;
  const events = Array.from({ length: 600 }, (_, id) => ({ ...record.events[0]!, id }));
  const file = EXPORTS.perfetto.text(buildRunModel({ ...record, events, history: [] }), { from: 0, until: 1_000 });
  expect(perfettoProblems(file)).toEqual([]);
  expect(file).toMatch(/\d+ more at this time/);
});

it('the validators reject files that ShiViz and Perfetto reject', () => {
  const model = RUNS['messages microseconds apart'];
  const whole = { from: 0, until: model.endTime };
  const lines = EXPORTS.shiviz.text(model, whole).split('\n');
  expect(shivizProblems(lines.slice(2).join('\n'))).toEqual(['no parser expression']);
  expect(shivizProblems(lines.toSpliced(2, 2).join('\n'))).toContain('event 1 of n1 has clock 2');
  const traceEvents = perfettoEvents(EXPORTS.perfetto.text(model, whole));
  const problems = (events: readonly object[]): string => perfettoProblems(JSON.stringify({ traceEvents: events }))[0]!;
  expect(problems(traceEvents.map((event) => ({ ...event, dur: Math.max(event.dur, 20) })))).toContain('overlaps');
  expect(problems(traceEvents.filter(({ ph }) => ph !== 'X'))).toContain('not bound');
});
