import {
  type AnyProtocol,
  type FaultInput,
  ms,
  type RunResult,
  seconds,
  type SimulationInput,
  type TraceEvent,
} from '../../../engine/index.js';
import { threePhaseCommit } from '../../../protocols/three-phase-commit/protocol.js';
import { twoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';
import { barChart, type Chart, lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import {
  compare,
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../../../harness/experiment/experiment.js';
import { atMost, Bench } from '../../../harness/experiment/measure.js';

const PROTOCOLS = [
  { protocol: twoPhaseCommit, phases: 2, options: { timeoutMs: 50, cooperative: true } },
  { protocol: threePhaseCommit, phases: 3, options: { timeoutMs: 50 } },
] as const;
const PARTICIPANTS = [2, 3, 4, 8];
const BEGUN = ms(10);
/** One message delay. */
const DELAY = ms(1);
/** The coordinator's downtime. */
const DOWNTIME = seconds(3);

/**
 * The message types to count. Acknowledgements that only allow the coordinator to forget a transaction are excluded.
 */
const COUNTED: ReadonlySet<string> = new Set(['VoteReq', 'Yes', 'No', 'PreCommit', 'Ack', 'Commit', 'Abort']);

/** The points at which the coordinator crashes. The second point exists only in three-phase commit. */
const CRASHES = [
  { at: 'all votes are in', when: (n: number) => ({ delivered: 'Yes', nth: n }) },
  { at: 'one participant is committable', when: () => ({ delivered: 'PreCommit' }) },
  { at: 'one participant has committed', when: () => ({ delivered: 'Commit' }) },
] as const;

export const againstTwoPhaseCommit = defineExperiment({
  name: 'three-phase-commit/against-two-phase-commit',
  summary: 'Compares two- and three-phase commit by messages, delays, and blocking time after a coordinator crash.',
  teaches:
    'The third phase adds 2n messages and two delays to every transaction. In return, no node waits for a ' +
    'crashed coordinator. In two-phase commit, the participants block if none of them knows the decision, even if they ask one ' +
    'another.',
  protocol: threePhaseCommit,
  source:
    'Bernstein, Hadzilacos, Goodman 1987, sections 7.4 and 7.5: 2PC sends 3n messages in 3 rounds, and 3PC sends 5n in 5',
  settings: {},
  run: report,
});

type Run = (config: Omit<SimulationInput, 'seed' | 'until'>) => {
  readonly result: RunResult;
  readonly events: readonly TraceEvent[];
};

function report(context: ExperimentContext): ExperimentReport {
  const { seed, progress } = context;
  const bench = new Bench(context);
  const run: Run = (config) => {
    const result = bench.simulation({ ...config, seed, until: BEGUN + DOWNTIME + seconds(1), trace: 'events' }).run();
    bench.count(result);
    const events = Array.from({ length: result.trace!.length }, (_, i) => result.trace!.event(i + 1));
    return { result, events };
  };
  const costs = measureCosts(run);
  progress(0.5);
  const waits = measureWaits(run);
  progress(1);
  const waited = (name: string, at: string): number =>
    waits.find((one) => one.name === name && one.at === at)!.waitedMs;
  return {
    tables: [
      {
        title: 'One transaction with no failures and only Yes votes',
        columns: ['protocol', 'participants n', 'messages', 'delays until all have decided'],
        rows: costs.map(({ name, n, messages, delays }) => [name, n, messages, delays]),
      },
      {
        title: `The coordinator is down for ${DOWNTIME / 1_000_000} s; its three participants time out after 50 to 100 ms`,
        columns: ['when', 'protocol', 'the last participant decides after', 'decision'],
        rows: waits.map(({ at, name, waitedMs, decision }) => [at, name, `${waitedMs.toFixed(0)} ms`, decision]),
      },
    ],
    charts: chartsOf(costs, waits),
    comparisons: [
      ...costs.flatMap(({ name, n, phases, messages, delays }) => [
        compare(`${name}, n = ${n}: messages`, messages, (2 * phases - 1) * n, 0, ''),
        compare(`${name}, n = ${n}: delays`, delays, 2 * phases - 1, 0, ''),
      ]),
      compare(
        'two phases, all uncertain: blocked',
        waited('two-phase-commit', CRASHES[0].at),
        DOWNTIME / 1_000,
        200,
        'ms',
      ),
      ...CRASHES.map(({ at }) =>
        atMost(`three phases, ${at}: decided without the coordinator`, waited('three-phase-commit', at), 500, 'ms'),
      ),
    ],
    notes: [
      'The counts include vote requests, votes, pre-commits, their acknowledgements, and decisions. Messages that only let the coordinator ' +
        'forget a transaction are excluded.',
      'Two-phase commit runs with cooperative termination, its best variant, and still blocks when all participants are uncertain.',
    ],
    ...bench.totals(),
  };
}

function chartsOf(costs: ReturnType<typeof measureCosts>, waits: ReturnType<typeof measureWaits>): Chart[] {
  const axes = { x: { label: 'participants n' }, y: { label: 'messages' } };
  const series = seriesBy(
    costs,
    ({ name }) => name,
    ({ n, phases, messages }) => ({ measured: messages, expected: (2 * phases - 1) * n }),
  );
  return [
    lineChart('Messages per transaction', axes, costs, ({ n }) => n, series),
    barChart(
      'Blocking, by the moment at which the coordinator crashes',
      { label: 'time until the last participant decides, ms' },
      waits,
      ({ at, name }) => `${name === twoPhaseCommit.name ? '2PC' : '3PC'}: ${at}`,
      { wait: ({ waitedMs }) => ({ measured: waitedMs }) },
    ),
  ];
}

function measureCosts(run: Run) {
  return PROTOCOLS.flatMap(({ protocol, phases, options }) =>
    PARTICIPANTS.map((n) => {
      const { events } = run(oneTransaction(protocol, options, n, []));
      const counted = ({ kind, name }: TraceEvent): boolean =>
        kind === 'send' && COUNTED.has(name ?? '') && (phases === 3 || name !== 'Ack');
      const delays = (lastDecision(events) - begunAt(events)) / DELAY;
      return { name: protocol.name, n, phases, messages: events.filter(counted).length, delays };
    }),
  );
}

function measureWaits(run: Run) {
  const n = 3;
  return CRASHES.flatMap(({ at, when }) =>
    PROTOCOLS.filter(({ phases }) => phases === 3 || at !== 'one participant is committable').map(
      ({ protocol, options }) => {
        const crash: FaultInput = { do: 'crash', target: 'n1', when: when(n), for: DOWNTIME };
        const { result, events } = run(oneTransaction(protocol, options, n, [crash]));
        const crashed = events.find(({ kind }) => kind === 'crash')!.time;
        const decided = events.filter(({ kind, name, node }) => kind === 'mark' && isDecision(name) && node !== 'n1');
        const waitedMs = Math.max(0, ...decided.map(({ time }) => time - crashed)) / 1_000;
        return { at, name: protocol.name, waitedMs, decision: result.marks.has('commit') ? 'commit' : 'abort' };
      },
    ),
  );
}

function oneTransaction(
  protocol: AnyProtocol,
  options: Readonly<Record<string, number | boolean>>,
  n: number,
  faults: readonly FaultInput[],
): Omit<SimulationInput, 'seed' | 'until'> {
  const script = [{ at: BEGUN, client: 'c1', request: 'begin', args: { no: [] }, target: 'n1' }];
  return { protocol, options, nodes: n + 1, script, faults, network: { latency: { constant: DELAY } } };
}

function begunAt(events: readonly TraceEvent[]): number {
  return events.find(({ kind, name }) => kind === 'send' && name === 'VoteReq')!.time;
}

function lastDecision(events: readonly TraceEvent[]): number {
  return Math.max(...events.filter(({ kind, name }) => kind === 'mark' && isDecision(name)).map(({ time }) => time));
}

function isDecision(name: string | undefined): boolean {
  return name === 'commit' || name === 'abort';
}
