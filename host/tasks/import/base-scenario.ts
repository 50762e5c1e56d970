import { stringify } from 'yaml';
import { UsageError } from '../../../base/errors.js';
import { formatDuration, type Micros } from '../../../engine/time.js';
import { onOneLine } from '../../../analysis/report/text/record-screen.js';
import type { Experiment, Scenario, ScenarioInput } from '../../../harness/index.js';
import { catalogue } from '../../../scenarios/index.js';
import { historyCheckOf } from '../../../harness/history/history-checks.js';
import { loadScenario } from '../../input/loading/load.js';
import { scenarioFields } from '../../../harness/schema/duration-units.js';

export const DEFAULT_BASE = 'raft/happy-path';

/**
 * Loads a scenario from the catalogue or a file.
 *
 * @throws UsageError if there is no such scenario, or it is an experiment
 */
export async function baseScenario(name = DEFAULT_BASE): Promise<Scenario> {
  const scenario = await loadScenario(name);
  if (scenario.kind !== 'experiment') return scenario;
  throw new UsageError('option', `${name} is an experiment, so its faults cannot be replaced`);
}

function generatesOperations({ clients }: Partial<ScenarioInput>): boolean {
  return clients !== undefined && clients.count > 0 && clients.operations.length > 0 && clients.operationsMax !== 0;
}

/**
 * Returns the nodes of a base scenario if a replay must keep them: either they have names, which stand for their roles,
 * or the protocol runs on a single node.
 */
export function fixedNodes({ input: { nodes } }: Scenario): readonly string[] | undefined {
  return nodes === 1 ? ['n1'] : typeof nodes === 'number' ? undefined : nodes;
}

/** The changes that adapt a base scenario to a replay, and notes about them. */
export interface Adaptation {
  readonly changes: Partial<ScenarioInput>;
  readonly notes: readonly string[];
}

/**
 * Adapts a base scenario to a replay of `length` on `count` nodes, so that its clients work until the replay ends. A
 * base that has only scripted requests gets the clients of another scenario of its protocol.
 */
export function adapted(base: Scenario, count: number, length: Micros): Adaptation {
  const { name, input, protocol } = base;
  const isSuitable = (other: Scenario | Experiment): other is Scenario =>
    other.kind !== 'experiment' &&
    other.protocol.name === protocol.name &&
    generatesOperations(other.input) &&
    namedTargets(other).every((node) => fixedNodes(base)?.includes(node));
  const source = generatesOperations(input) ? base : catalogue.find(isSuitable);
  const borrows = source !== undefined && source !== base;
  // The properties of a scenario with its own faults or script describe what those cause.
  const dropsProperties = input.properties !== undefined && (input.faults !== undefined || input.script !== undefined);
  const kept = {
    ...input,
    ...(borrows && { script: undefined, check: source.input.check }),
    ...(dropsProperties && { properties: undefined }),
  };
  const quiet =
    source === undefined || !needsQuietEnd(base, kept, source)
      ? 0
      : source.until - (source.clients?.stop ?? source.until);
  const changes = {
    script: kept.script,
    check: kept.check,
    properties: kept.properties,
    nodes: typeof input.nodes === 'number' ? Math.max(count, highestNode(kept)) : input.nodes,
    until: `${(length + quiet) / 1_000} ms`,
    ...(source && {
      clients: { ...unlimited(source.input.clients!), ...(quiet > 0 && { stop: `${length / 1_000} ms` }) },
    }),
  };
  const notes = [
    source === undefined && `${name} has no continuous workload, and none fits its nodes, so no requests are generated`,
    borrows && `${name} has no continuous workload, so the clients and the check are those of ${source.name}`,
    dropsProperties && `the properties of ${name} were removed, because they describe its own faults and requests`,
    quiet > 0 &&
      `the run continues for ${formatDuration(quiet)} without clients, so that the system can settle before it is checked`,
  ];
  return { changes, notes: notes.filter((note) => note !== false) };
}

/** Returns the named nodes to which the clients of a scenario send their requests. */
function namedTargets(scenario: Scenario): readonly string[] {
  const target = JSON.stringify(scenario.input.clients?.target ?? '');
  return (fixedNodes(scenario) ?? []).filter((node) => target.includes(JSON.stringify(node)));
}

type Clients = NonNullable<ScenarioInput['clients']>;

function unlimited({ stop: _, operationsMax: __, ...clients }: Clients): Clients {
  return { ...clients, operations: clients.operations.map(({ times: ___, ...operation }) => operation) };
}

/** True if a check may fail on work that is still in progress when the run ends. */
function needsQuietEnd(
  { protocol }: Scenario,
  { options, properties }: Partial<ScenarioInput>,
  workload: Scenario,
): boolean {
  const allOptions = { ...(protocol.options as object), ...options };
  return (
    properties !== undefined ||
    historyCheckOf(workload)?.isEventual === true ||
    (protocol.invariants ?? []).some((invariant) => invariant.atEnd !== undefined && !invariant.disabled?.(allOptions))
  );
}

/** Returns the highest k for which a setting other than the faults refers to the node nk. */
function highestNode({ faults: _, ...settings }: Partial<ScenarioInput>): number {
  return Math.max(0, ...Array.from(JSON.stringify(settings).matchAll(/"n(\d+)"/g), ([, number]) => Number(number)));
}

/** Returns the fields of a base scenario with these changes, and without those that describe its own faults. */
export function changedInput(base: Scenario, changes: Partial<ScenarioInput>): Partial<ScenarioInput> {
  const { faults: _, expects: __, name: ___, teaches: ____, published: _____, ...given } = base.input;
  const input = { ...given, ...changes };
  return { ...input, ...clientForEachGroup(input) };
}

/** Returns a scenario with these changes applied, as standalone YAML. */
export function scenarioText(base: Scenario, comment: readonly string[], changes: Partial<ScenarioInput>): string {
  const { summary, importedFrom, faults, ...input } = changedInput(base, changes);
  const text = {
    name: 'imported',
    protocol: base.protocol.name,
    summary,
    importedFrom,
    ...input,
    ...(faults && { faults }),
  };
  return comment.map((line) => `# ${onOneLine(line)}\n`).join('') + stringify(scenarioFields.withUnits(text));
}

/** Raises the number of clients if necessary, so that each group of nodes has its own client. */
function clientForEachGroup({ groupSize, clients, nodes }: Partial<ScenarioInput>): Partial<ScenarioInput> {
  if (groupSize === undefined || clients === undefined || typeof nodes !== 'number') return {};
  return { clients: { ...clients, count: Math.max(clients.count, Math.ceil(nodes / groupSize)) } };
}
