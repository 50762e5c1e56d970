import { describe, expect, it } from 'vitest';
import { ms, seconds } from '../../engine/index.js';
import { protocolNamed } from '../../harness/built-in-protocols.js';
import { runScenario, type ScenarioRun } from '../../harness/index.js';
import { makeScenario } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { byTier, sampled } from '../optional.js';

/*
 * The slowness in a storm is brief, or the same everywhere. Here one node's disk, CPU or links are slow for the whole run,
 * but within the protocol's timeouts. SOAK=N tries N seeds, more delays, and also five nodes.
 */

const SEEDS = Number(process.env['SOAK'] ?? 1);
const IS_SOAK = SEEDS > 1;
/** The fractions of a resource's longest delay that are tried. */
const FRACTIONS = IS_SOAK ? [0.05, 0.15, 0.3, 0.5, 0.75, 1] : byTier([1], [0.15, 0.5, 1]);
const RESOURCES = ['disk', 'cpu', 'links'] as const;

type Resource = (typeof RESOURCES)[number];
type Options = NonNullable<ScenarioInput['options']>;

interface Subject {
  readonly protocol: string;
  /** The options that change the algorithm. */
  readonly variants: readonly Options[];
  /** The longest time for one sync, one handler and one message. */
  readonly delayMsMax: Readonly<Record<Resource, number>>;
  readonly fields: Partial<ScenarioInput>;
  readonly sizes?: readonly number[];
  hasServed(run: ScenarioRun): boolean;
}

function slowness(resource: Resource, node: string, delayMs: number): NonNullable<ScenarioInput['faults']> {
  const delay = `${delayMs}ms`;
  if (resource === 'disk') return [{ do: 'disk', how: 'slow', target: node, at: '0ms', syncLatency: delay }];
  if (resource === 'cpu') return [{ do: 'slow', target: node, at: '0ms', processing: delay }];
  return [{ do: 'link', from: node, to: { not: node }, bothWays: true, at: '0ms', rule: { latency: delay } }];
}

/** True if, after a second for the election, every operation has succeeded, and each client was served to the end. */
function servesEveryClient({ result: { history } }: ScenarioRun): boolean {
  const ended = history.filter(({ type, time }) => type !== 'invoke' && time > seconds(1));
  const servedLate = new Set(ended.filter(({ time }) => time > ms(1400)).map(({ process }) => process));
  return servedLate.size === 2 && ended.every(({ type, value }) => type === 'ok' && value !== 'abort');
}

const clients = { count: 2, keys: 2, think: '100ms', timeout: '1500ms', retry: true };
const store: Partial<ScenarioInput> = {
  clients: { ...clients, operations: [{ request: 'read' }, { request: 'write' }] },
};

const SUBJECTS: readonly Subject[] = [
  {
    protocol: 'raft',
    variants: [
      {},
      { preVote: true },
      { checkQuorum: true },
      { preVote: true, checkQuorum: true, readMode: 'lease' },
      { readMode: 'local' },
      { pipelineMax: 3, batchMs: 5 },
      { snapshotAfter: 2, entriesPerAppendMax: 1 },
    ],
    delayMsMax: { disk: 60, cpu: 5, links: 60 },
    fields: store,
    hasServed: servesEveryClient,
  },
  {
    protocol: 'multi-paxos',
    variants: [{}, { checkQuorum: false }, { q1: 3, q2: 1 }, { q1: 1, q2: 3 }, { alpha: 4 }, { snapshotAfter: 2 }],
    delayMsMax: { disk: 60, cpu: 5, links: 60 },
    fields: store,
    hasServed: servesEveryClient,
  },
  {
    protocol: 'multi-paxos',
    variants: [{ alpha: 1 }],
    delayMsMax: { disk: 60, cpu: 5, links: 60 },
    fields: store,
    // A window of one slot refuses a request that arrives during another.
    hasServed: ({ result: { history } }) =>
      history.some(({ type, time }) => type === 'ok' && time > ms(1400)) &&
      history.every(
        ({ type, time, error }) => time <= seconds(1) || ['invoke', 'ok'].includes(type) || error === 'overloaded',
      ),
  },
  {
    protocol: 'zab',
    variants: ['paper', 'zookeeper'].flatMap((synchronization): Options[] => [
      { synchronization },
      { synchronization, reads: 'sync' },
      { synchronization, reads: 'local', snapshotAfter: 2 },
    ]),
    delayMsMax: { disk: 100, cpu: 5, links: 60 },
    fields: store,
    hasServed: servesEveryClient,
  },
  {
    protocol: 'paxos',
    variants: [{}, { cure: 'none' }, { cure: 'distinguished' }, { learners: 'distinguished' }],
    delayMsMax: { disk: 40, cpu: 5, links: 40 },
    fields: {
      clients: { ...clients, target: 'random', operations: [{ request: 'propose', args: { value: '$unique' } }] },
    },
    hasServed: servesEveryClient,
  },
  {
    protocol: 'quorum',
    variants: [{}, { r: 1, w: 3 }, { r: 3, w: 1 }, { readRepair: false, hintedHandoff: false }],
    delayMsMax: { disk: 100, cpu: 5, links: 100 },
    fields: {
      options: { versions: 'dotted' },
      clients: { ...clients, target: 'random', operations: [{ request: 'get' }, { request: 'put' }] },
    },
    hasServed: servesEveryClient,
  },
  {
    protocol: 'quorum',
    // A sloppy quorum replaces a replica that exceeds this timeout, and may then read stale values.
    variants: [{ versions: 'timestamps' }, { sloppy: true, replicaTimeoutMs: 500 }],
    delayMsMax: { disk: 100, cpu: 5, links: 100 },
    fields: { clients: { ...store.clients!, target: 'random' }, clocks: { offsetMax: '0ms', driftPpmMax: 0 } },
    hasServed: servesEveryClient,
  },
  {
    protocol: 'quorum',
    variants: [{ versions: 'vectors' }],
    delayMsMax: { disk: 100, cpu: 5, links: 100 },
    // Version vectors lose concurrent writes through one coordinator, so each key is written once.
    fields: {
      clients: {
        ...clients,
        retry: false,
        target: 'random',
        operations: [{ request: 'get' }, { request: 'put', args: { key: '$unique', value: 1 } }],
      },
    },
    hasServed: servesEveryClient,
  },
  {
    protocol: 'two-phase-commit',
    variants: [{}, { presume: 'commit' }, { presume: 'abort' }, { cooperative: true }],
    delayMsMax: { disk: 60, cpu: 5, links: 80 },
    fields: {
      options: { yesProbability: 1 },
      clients: { ...clients, retry: false, operations: [{ request: 'begin', args: {} }] },
    },
    hasServed: servesEveryClient,
  },
  {
    protocol: 'bully',
    variants: [{}, { quorum: true }, { electsAtStart: 'highest' }, { handoverMs: 20 }, { variant: 'textbook' }],
    delayMsMax: { disk: 20, cpu: 2, links: 12 },
    // From this time on, invariants require that every node follows the highest one.
    fields: { options: { repairedAfterMs: 1000 } },
    hasServed: ({ result }) => result.marks.has('became-coordinator') && result.invariantsNotChecked.length === 0,
  },
  {
    protocol: 'two-generals',
    variants: [{}, { rule: 'first-message' }, { acknowledgements: 3, messengers: 2 }],
    delayMsMax: { disk: 200, cpu: 100, links: 200 },
    fields: {},
    sizes: [2],
    hasServed: ({ result }) => result.marks.get('attack') === 2,
  },
];

/** Slows down each resource of one node in turn, and describes the runs that fail. */
function failuresWithSlow(node: string, nodes: number, subject: Subject, options: Options): string[] {
  const failures: string[] = [];
  for (const resource of RESOURCES) {
    for (const fraction of FRACTIONS) {
      const delayMs = fraction * subject.delayMsMax[resource];
      const input: ScenarioInput = {
        name: 'uneven-slowness',
        summary: 'One node is slow throughout.',
        nodes,
        until: '2s',
        network: { latency: { uniform: ['0.5ms', '1.5ms'] } },
        disk: { syncLatency: '1ms' },
        ...subject.fields,
        options: { ...subject.fields.options, ...options },
        faults: slowness(resource, node, delayMs),
      };
      const scenario = makeScenario(input, { protocol: protocolNamed(subject.protocol) });
      for (let seed = 1; seed <= SEEDS; seed++) {
        const run = runScenario(scenario, { seed: String(seed) });
        if (run.verdict === 'ok' && subject.hasServed(run)) continue;
        const problem = run.violations[0]?.message ?? 'no service';
        failures.push(`${resource} of ${node} of ${nodes} takes ${delayMs} ms, seed ${seed}: ${problem}`);
      }
    }
  }
  return failures;
}

describe.each(SUBJECTS)('$protocol with one slow node', (subject) => {
  it.each(sampled(subject.variants, { every: 2 }))(
    'keeps serving with the options %j',
    { timeout: 300_000 * SEEDS },
    (options) => {
      // The flexible quorums intersect only among three nodes.
      const sizes = subject.sizes ?? (IS_SOAK && !('q1' in options) ? [3, 5] : [3]);
      const failures = sizes.flatMap((size) =>
        Array.from({ length: size }, (_, i) => failuresWithSlow(`n${i + 1}`, size, subject, options)).flat(),
      );
      expect(failures).toEqual([]);
    },
  );
});
