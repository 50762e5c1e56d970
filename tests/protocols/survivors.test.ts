import { describe, expect, it } from 'vitest';
import { nodeId, Simulation, type RunResult } from '../../engine/index.js';
import { protocolNamed } from '../../harness/built-in-protocols.js';
import { simulationConfig } from '../../harness/index.js';
import { makeScenario } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { initialReplicas } from '../../protocols/quorum/placement.js';
import { quorum } from '../../protocols/quorum/protocol.js';
import { byTier } from '../optional.js';

/*
 * A cluster starts, and then all nodes but the survivors crash for good. For every set of survivors, the service must be
 * exactly what the protocol's paper promises: no less, and no more.
 */

type Names = readonly string[];
type Script = NonNullable<ScenarioInput['script']>;

interface FinishedRun {
  readonly simulation: Simulation;
  readonly result: RunResult;
  readonly survivors: Names;
}

interface Subject {
  readonly protocol: string;
  readonly promise: string;
  readonly options?: ScenarioInput['options'];
  readonly sizes?: readonly number[];
  readonly crashAt?: string;
  script?(survivors: Names): Script;
  /** Describes the service. The default lists the successful requests. */
  observe?(run: FinishedRun): unknown;
  expected(survivors: Names, nodes: Names): unknown;
}

function successes({ result: { history } }: FinishedRun): string[] {
  return history.filter(({ type }) => type === 'ok').map(({ f, value }) => `${f} ${JSON.stringify(value)}`);
}

function roles({ simulation, survivors }: FinishedRun): unknown[] {
  return survivors.map((id) => simulation.role(nodeId(id))?.name);
}

function isMajority(survivors: Names, nodes: Names): boolean {
  return survivors.length > nodes.length / 2;
}

function writeThenRead(survivors: Names): Script {
  return [
    { at: '1100ms', client: 'c1', request: 'write', args: { key: 'x', value: 7 }, target: [...survivors] },
    { at: '1500ms', client: 'c2', request: 'read', args: { key: 'x' }, target: [...survivors].reverse() },
  ];
}

function replicatedLog(protocol: string): Subject {
  return {
    protocol,
    promise: 'any majority serves',
    script: writeThenRead,
    expected: (survivors, nodes) => (isMajority(survivors, nodes) ? ['write 7', 'read 7'] : []),
  };
}

/** Dynamo, sections 4.5 and 4.6. */
function quorumStore(sloppy: boolean, r: number, w: number): Subject {
  return {
    protocol: 'quorum',
    promise: `R = ${r} and W = ${w} count ${sloppy ? 'all live nodes' : 'the live replicas'}`,
    options: { sloppy, r, w, antiEntropyMs: 0 },
    script: writeThenRead,
    expected(survivors, nodes) {
      const eligible: Names = sloppy ? nodes : initialReplicas('x', nodes.map(nodeId), quorum.options);
      const up = survivors.filter((id) => eligible.includes(id)).length;
      return [...(up >= w ? ['write 7'] : []), ...(up >= r ? ['read 7'] : [])];
    },
  };
}

function highestLeads(survivors: Names): string[] {
  return survivors.map((id) => (id === survivors.at(-1) ? 'leader' : 'follower'));
}

const SUBJECTS: readonly Subject[] = [
  replicatedLog('raft'),
  replicatedLog('multi-paxos'),
  replicatedLog('zab'),
  {
    protocol: 'paxos',
    promise: 'any majority chooses a value',
    script: (survivors) => [
      { at: '1500ms', client: 'c1', request: 'propose', args: { value: 7 }, target: [...survivors] },
    ],
    expected: (survivors, nodes) => (isMajority(survivors, nodes) ? ['propose 7'] : []),
  },
  quorumStore(false, 2, 2),
  quorumStore(true, 2, 2),
  quorumStore(true, 1, 3),
  quorumStore(true, 3, 1),
  { protocol: 'bully', promise: 'the highest survivor leads', observe: roles, expected: highestLeads },
  {
    protocol: 'bully',
    promise: 'in the textbook variant, the highest survivor leads',
    // This variant halts no node, so the nodes disagree while the winner's announcement is in flight.
    options: { variant: 'textbook', handoverMs: 25 },
    observe: roles,
    expected: highestLeads,
  },
  {
    protocol: 'bully',
    promise: 'with a quorum, the highest survivor of a majority leads',
    options: { quorum: true },
    observe: ({ simulation, survivors }) => survivors.filter((id) => simulation.role(nodeId(id))?.name === 'leader'),
    expected: (survivors, nodes) => (isMajority(survivors, nodes) ? survivors.slice(-1) : []),
  },
  {
    protocol: 'two-phase-commit',
    promise: 'with a live coordinator all survivors decide, and commit only if no node is down',
    script: (survivors) => [{ at: '1500ms', client: 'c1', request: 'begin', args: { no: [] }, target: [...survivors] }],
    observe: ({ result: { marks } }) => ({ commits: marks.get('commit'), aborts: marks.get('abort') }),
    expected: ({ length }, nodes) => (length === nodes.length ? { commits: length } : { aborts: length }),
  },
  {
    protocol: 'two-generals',
    promise: 'general A attacks only if someone survives to acknowledge his order',
    sizes: [2, 3, 5, 7],
    // General A sends his order as he starts, so it arrives even if he crashes.
    crashAt: '0ms',
    observe: roles,
    expected: (survivors) => survivors.map(() => (survivors.some((id) => id !== 'n1') ? 'attack' : 'retreat')),
  },
];

function nonEmptySubsets([first, ...rest]: Names): Names[] {
  if (first === undefined) return [];
  return [[first], ...nonEmptySubsets(rest).flatMap((subset) => [subset, [first, ...subset]])];
}

function simulationOf(subject: Subject, survivors: Names, nodes: Names): Simulation {
  const crashed = nodes.filter((id) => !survivors.includes(id));
  const input: ScenarioInput = {
    name: 'survivors',
    summary: 'Some nodes crash for good.',
    nodes: nodes.length,
    options: subject.options ?? {},
    until: '1900ms',
    network: { latency: '1ms' },
    script: subject.script?.(survivors) ?? [],
    faults: crashed.map((target) => ({ do: 'crash', target, at: subject.crashAt ?? '400ms' })),
  };
  const scenario = makeScenario(input, { protocol: protocolNamed(subject.protocol) });
  return new Simulation(simulationConfig(scenario, { seed: '1' }));
}

describe.each(SUBJECTS)('$protocol: $promise', (subject) => {
  it.each(subject.sizes ?? byTier([3, 5], [3, 5, 7]))('for every set of survivors among %i nodes', (size) => {
    const nodes = Array.from({ length: size }, (_, i) => `n${i + 1}`);
    const observe = subject.observe ?? successes;
    for (const survivors of nonEmptySubsets(nodes)) {
      const simulation = simulationOf(subject, survivors, nodes);
      const label = `survivors ${survivors.join(' ')}`;
      const result = simulation.run();
      expect(result.violations, label).toEqual([]);
      expect(observe({ simulation, result, survivors }), label).toEqual(subject.expected(survivors, nodes));
    }
  });
});
