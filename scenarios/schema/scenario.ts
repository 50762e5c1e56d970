import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { FAULT_FAMILIES } from '../../engine/faults/fault.js';
import { nodeNames } from '../../engine/nodes/node-names.js';
import { modelNamed, type AnyModel, type StalenessBound } from '../../checkers/index.js';
import { workloadNamed, workloads } from '../../checkers/workloads/registry.js';
import { withWhomKey } from './fault-target.js';
import { unknownNames, unknownName, unknownRequest } from './known-names.js';
import { missingNodes } from './missing-nodes.js';
import { scenarioOptionProblems } from './option-problems.js';
import { parseWith, type Problem } from './problems.js';
import { requestProblems } from './request-problems.js';
import { scenarioSchema, type NormalizedInput, type RunPlan, type ScenarioData, type ScenarioInput } from './schema.js';

/** A validated scenario: a protocol, its environment and workload, the faults to inject, and the checks to run. */
export interface Scenario extends ScenarioData {
  readonly kind: 'scenario';
  readonly protocol: AnyProtocol;
  readonly versions: Readonly<Record<string, AnyProtocol>>;
  /** The file that the scenario was loaded from; undefined for a built-in scenario. */
  readonly file: string | undefined;
  /** The explicit plan from a repro, if one replaced the scenario's own nodes, clients and faults. */
  readonly plan?: RunPlan;
  /** The input before parsing, which `withSettings` edits. A fault's `target` appears here as `whom`. */
  readonly input: NormalizedInput;
}

/** Thrown when a scenario is invalid. `problems` lists every error found. */
export class ScenarioError extends UsageError {
  override readonly name = 'ScenarioError';
  constructor(
    what: string,
    readonly problems: readonly Problem[],
  ) {
    super('invalid-scenario', `${what}: ${problems.map(formatProblem).join('; ')}`);
  }
}

/** Formats a problem with its path: `faults.0.at: expected …`. */
export function formatProblem({ path, message }: Problem): string {
  return path.length === 0 ? message : `${path.join('.')}: ${message}`;
}

/** The parts of a scenario definition that are not plain data. */
export interface ScenarioParts {
  readonly protocol: AnyProtocol;
  /** Other versions of the protocol by name, for `upgrade` faults. */
  readonly versions?: Readonly<Record<string, AnyProtocol>>;
  /** The source file, for error messages and repros. */
  readonly file?: string;
}

type Optional<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** The argument of `defineScenario`. */
export type ScenarioDefinition = ScenarioInput & ScenarioParts;

/**
 * Validates a scenario definition and converts its durations to microseconds.
 *
 * @throws ScenarioError if the definition is invalid. The error lists the path of every problem.
 * @example
 * ```ts
 * import { raft } from 'splitbrain/protocols/raft';
 * import { defineScenario } from 'splitbrain/scenarios';
 *
 * const scenario = defineScenario({
 *   protocol: raft,
 *   name: 'my/leader-crash',
 *   summary: 'The leader crashes for half a second.',
 *   nodes: 5,
 *   until: '10s',
 *   faults: [{ do: 'crash', target: 'leader', at: '1s', for: '500ms' }],
 * });
 * scenario.until; // => 10000000
 * ```
 */
export function defineScenario(definition: ScenarioDefinition): Scenario {
  const { protocol, versions, file, ...input } = definition;
  return makeScenario(input, { protocol, versions, file });
}

/** Like `defineScenario`, but takes the data fields and the protocol separately. */
export function makeScenario(
  input: ScenarioInput,
  parts: Pick<Scenario, 'protocol'> & Optional<ScenarioParts>,
): Scenario {
  const parsed = parseWith(scenarioSchema, input);
  if ('problems' in parsed) throw new ScenarioError(parts.file ?? nameOf(input), parsed.problems);
  const data = parsed.data as ScenarioData;
  const problems = crossProblems(data, parts.protocol, parts.versions ?? {});
  if (problems.length > 0)
    throw new ScenarioError(
      parts.file ?? data.name,
      problems.map((problem) => asWritten(problem, input)),
    );
  return {
    ...(data.history === 'measured' ? withoutHistoryChecks(data) : data),
    kind: 'scenario',
    protocol: parts.protocol,
    versions: parts.versions ?? {},
    file: parts.file,
    input: normalized(input),
  };
}

function normalized(input: ScenarioInput): NormalizedInput {
  const usesTarget = input.faults?.some((fault) => 'target' in fault) === true;
  return (usesTarget ? { ...input, faults: input.faults!.map(withWhomKey) } : input) as NormalizedInput;
}

/** Rewrites `whom` in a problem's path to `target` if the author used that name. Parsed data always uses `whom`. */
function asWritten(problem: Problem, input: ScenarioInput): Problem {
  const [field, index, key, ...rest] = problem.path;
  if (field !== 'faults' || key !== 'whom' || !('target' in input.faults![index as number]!)) return problem;
  return { ...problem, path: [field, index!, 'target', ...rest] };
}

/** With `history: measured`, no history is kept, so the checks that need one are removed. */
function withoutHistoryChecks({
  check: _,
  properties: __,
  progress: ___,
  availability: ____,
  ...data
}: ScenarioData): ScenarioData {
  return data;
}

function nameOf(input: ScenarioInput): string {
  const name = (input as { readonly name?: unknown } | null)?.name;
  return typeof name === 'string' ? name : 'scenario';
}

/** The value of `bug` that turns the planted bug off. */
export const NO_BUG = 'none';

const FAMILY_NAMES = { what: 'fault family', owner: 'splitbrain', known: FAULT_FAMILIES };

/** Validation that the schema cannot express, such as names that the protocol or the scenario must define. */
function crossProblems(data: ScenarioData, protocol: AnyProtocol, named: Scenario['versions']): Problem[] {
  const versions = Object.values(named);
  const problems: Problem[] = [];
  const need = (known: readonly string[], name: string, path: readonly (string | number)[], what: string): void => {
    problems.push(...unknownName(name, path, { what, owner: protocol.name, known }));
  };
  problems.push(...requestProblems(data, protocol));
  const bugs = [protocol, ...versions].flatMap((one) => Object.keys(one.bugs));
  if (data.bug !== undefined && data.bug !== NO_BUG) need(bugs, data.bug, ['bug'], 'planted bug');
  data.check?.leaveOut?.forEach((name, i) =>
    problems.push(...unknownRequest(name, ['check', 'leaveOut', i], protocol)),
  );
  for (const family of protocol.faultModel?.families ?? [])
    problems.push(...unknownName(family, ['protocol', 'faultModel', 'families'], FAMILY_NAMES));
  problems.push(...scenarioOptionProblems(data, protocol, named));
  if (
    data.clients !== undefined &&
    data.clients.count > 0 &&
    data.clients.operations.length === 0 &&
    !data.script?.length
  ) {
    problems.push({
      path: ['clients', 'operations'],
      message: 'clients need at least one operation, unless the scenario has a script',
    });
  }
  data.faults?.forEach((fault, i) => {
    if (fault.at === undefined && fault.when === undefined) {
      problems.push({
        path: ['faults', i],
        message: `a fault needs "at" (a time) or "when" (a trigger); this ${fault.do} has neither`,
      });
    }
  });
  problems.push(...unknownNames(data, [protocol, ...versions]), ...missingNodes(data));
  return [...problems, ...checkProblems(data)];
}

/** Finds an unknown model or workload in a scenario's `check`. */
function checkProblems({ check }: ScenarioData): Problem[] {
  if (check === undefined || 'isolation' in check) return [];
  const path = ['check', 'model' in check ? 'model' : 'workload'];
  try {
    if ('model' in check) modelNamed(check.model);
    else if (workloadNamed(check.workload) === undefined) {
      const known = workloads.map(({ name }) => name);
      return unknownName(check.workload, path, { what: 'workload', owner: 'splitbrain', known });
    }
    return [];
  } catch (error) {
    return [{ path, message: (error as Error).message }];
  }
}

/** Returns the names of a scenario's nodes. */
export function nodesOf({ nodes }: Scenario): readonly string[] {
  return nodeNames(nodes);
}

/** Returns the staleness bound of a `bounded-staleness` check. */
export function stalenessOf({ check }: Scenario): StalenessBound {
  const { versions, time } = (check !== undefined && 'model' in check ? check.staleness : undefined) ?? {};
  return { ...(versions === undefined ? {} : { versions }), ...(time === undefined ? {} : { us: time }) };
}

/** Returns the model that the history is checked against; null if there is no check, or the check has no model. */
export function modelOf(scenario: Scenario): AnyModel | null {
  return scenario.check !== undefined && 'model' in scenario.check ? modelNamed(scenario.check.model) : null;
}
