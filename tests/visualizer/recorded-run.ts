import { deflateRawSync } from 'node:zlib';
import { embedLongRun } from '../../analysis/report/embed/embed-run.js';
import { Simulation, type RunRecord } from '../../engine/index.js';
import { raft } from '../../protocols/raft/protocol.js';
import { fixedSchedule, standingAfter } from '../../scenarios/shared/scripted-workload.js';
import {
  defineScenario,
  judge,
  simulationConfig,
  traceFooter,
  traceHeader,
  withSettings,
  type RunOptions,
  type Scenario,
  type ScenarioRun,
  type Settings,
} from '../../harness/index.js';

const SCRIPT = [
  { at: '300ms', client: 'c1', target: 'n2', request: 'write', args: { key: 'x', value: 1 } },
  { at: '420ms', client: 'c2', target: 'n2', request: 'read', args: { key: 'x' } },
  { at: '520ms', client: 'c3', target: 'n2', request: 'write', args: { key: 'y', value: 7 } },
  { at: '700ms', client: 'c1', target: 'n2', request: 'read', args: { key: 'y' } },
  // n2 is isolated by now, so this operation has an unknown outcome and c2's read is stale.
  { at: '960ms', client: 'c3', target: 'n2', request: 'write', args: { key: 'y', value: 8 } },
  { at: '1250ms', client: 'c1', target: 'n4', request: 'write', args: { key: 'x', value: 2 } },
  { at: '1450ms', client: 'c2', target: 'n2', request: 'read', args: { key: 'x' } },
  { at: '1600ms', client: 'c1', target: 'n4', request: 'read', args: { key: 'x' } },
  { at: '2050ms', client: 'c2', target: 'n4', request: 'cas', args: { key: 'x', from: 1, to: 3 } },
  { at: '2350ms', client: 'c2', target: 'n4', request: 'write', args: { key: 'y', value: 9 } },
  { at: '2600ms', client: 'c1', target: 'n4', request: 'read', args: { key: 'y' } },
];

/**
 * A scenario with everything that the visualizer must draw: two elections, a partition during which the old leader
 * serves a read, a crash and restart, lost and duplicated messages, and clients. From 3 s until the end of the run, the
 * clients send only reads.
 */
export const staleRead = defineScenario({
  ...fixedSchedule,
  protocol: raft,
  name: 'raft/stale-read',
  summary: 'An isolated leader serves a read, and later a follower crashes.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n2: 150, n4: 300 }),
  until: '3200ms',
  network: { latency: { uniform: ['4ms', '14ms'] }, loss: 0.01, duplicate: 0.01 },
  clients: { count: 3, operations: [{ request: 'read' }], keys: 2, rate: 50, start: '3s', timeout: '400ms' },
  script: SCRIPT,
  faults: [
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n2'],
          ['n3', 'n4', 'n5'],
        ],
      },
      at: '900ms',
      for: '1s',
    },
    { do: 'crash', target: 'n5', at: '2200ms', for: '500ms' },
  ],
});

/**
 * Runs the scenario with the planted bug that causes the stale read. `settings` works like `--set`; for example,
 * setting `until` extends the run.
 */
export function recordedRun(options: Partial<RunOptions> = {}, settings: Settings = {}): RunRecord {
  return recordedSimulation(staleRead, { seed: '4', bug: 'reads-local', ...options }, settings).record;
}

/** Returns the run record that the CLI would embed, and the simulation in its final state. */
export function recordedSimulation(
  scenario: Scenario,
  options: RunOptions,
  settings: Settings,
): { readonly simulation: Simulation; readonly run: ScenarioRun; readonly record: RunRecord } {
  const set = withSettings(scenario, settings);
  const recorded = { executionMode: 'recorded', trace: 'states', ...options } as const;
  const simulation = new Simulation(simulationConfig(set, recorded));
  const run = judge(set, recorded, simulation.run());
  const record = {
    header: traceHeader(run, settings, recorded.trace),
    events: [...run.result.trace!.events()],
    history: run.result.history,
    footer: traceFooter(run),
  };
  return { simulation, run, record };
}

/** Returns the HTML with packed events, as the CLI writes it. */
export function packedPage(pageHtml: string, { header, events, footer }: RunRecord): string {
  const pack = (text: string): string => deflateRawSync(text).toString('base64');
  return [...embedLongRun(pageHtml, { header, events, footer }, pack)].join('');
}
