import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { nodeNames } from '../../engine/nodes/node-names.js';
import { modelNamed, type AnyModel, type StalenessBound } from '../../checkers/index.js';
import { withWhomKey } from './fault-target.js';
import { unknownNames, unknownName } from './known-names.js';
import { missingNodes } from './missing-nodes.js';
import { scenarioOptionProblems } from './option-problems.js';
import { parseWith, type Problem } from './problems.js';
import { requestProblems } from './request-problems.js';
import { scenarioSchema, type NormalizedInput, type RunPlan, type ScenarioData, type ScenarioInput } from './schema.js';

/** What to run: a protocol, the world it runs in, what goes wrong there, how the outcome is judged. */
export interface Scenario extends ScenarioData {
  readonly kind: 'scenario';
  readonly protocol: AnyProtocol;
  readonly versions: Readonly<Record<string, AnyProtocol>>;
  /** The file it came from, where it is none of the catalogue. */
  readonly file: string | undefined;
  /** What a repro put in place of the scenario's own parts. */
  readonly plan?: RunPlan;
  /** The input before parsing, which `withSettings` edits. A fault's `target` appears here as `whom`. */
  readonly input: NormalizedInput;
}

/** A scenario that makes no sense, with every problem found. */
export class ScenarioError extends UsageError {
  override readonly name = 'ScenarioError';
  constructor(
    what: string,
    readonly problems: readonly Problem[],
  ) {
    super('invalid-scenario', `${what}: ${problems.map(tell).join('; ')}`);
  }
}

function tell({ path, message }: Problem): string {
  return path.length === 0 ? message : `${path.join('.')}: ${message}`;
}

export interface ScenarioParts {
  readonly protocol: AnyProtocol;
  /** Other versions by name, for `upgrade` faults. */
  readonly versions?: Readonly<Record<string, AnyProtocol>>;
  readonly file?: string;
}

type Optional<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** A scenario as its author writes it. */
export type ScenarioDefinition = ScenarioInput & ScenarioParts;

/**
 * Declares a scenario.
 *
 * @throws ScenarioError with the path of everything that is wrong.
 * @example
 * defineScenario({ protocol: raft, name: 'raft/mine', summary: 'Two crashes', nodes: 5, until: '10s',
 *   faults: [{ do: 'crash', whom: 'leader', at: '1s', for: '500ms' }] });
 */
export function defineScenario(definition: ScenarioDefinition): Scenario {
  const { protocol, versions, file, ...input } = definition;
  return makeScenario(input, { protocol, versions, file });
}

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
    ...(data.history === 'measured' ? judgedByInvariants(data) : data),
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

/** Problems found in parsed data have `whom` in their path. Changes it to `target` if the author wrote that. */
function asWritten(problem: Problem, input: ScenarioInput): Problem {
  const [field, index, key, ...rest] = problem.path;
  if (field !== 'faults' || key !== 'whom' || !('target' in input.faults![index as number]!)) return problem;
  return { ...problem, path: [field, index!, 'target', ...rest] };
}

/** A history that is not kept cannot be judged, nor can what needs it. */
function judgedByInvariants({ check: _, properties: __, progress: ___, ...data }: ScenarioData): ScenarioData {
  return data;
}

function nameOf(input: ScenarioInput): string {
  const name = (input as { readonly name?: unknown } | null)?.name;
  return typeof name === 'string' ? name : 'scenario';
}

/** The `bug` of a scenario that has none. */
export const NO_BUG = 'none';

/** What the schema cannot see: names that must be known to the protocol or to the scenario itself. */
function crossProblems(data: ScenarioData, protocol: AnyProtocol, named: Scenario['versions']): Problem[] {
  const versions = Object.values(named);
  const problems: Problem[] = [];
  const requests = Object.keys(protocol.onRequest);
  const need = (known: readonly string[], name: string, path: readonly (string | number)[], what: string): void => {
    problems.push(...unknownName(name, path, { what, owner: protocol.name, known }));
  };
  problems.push(...requestProblems(data, protocol));
  const bugs = [protocol, ...versions].flatMap((one) => Object.keys(one.bugs));
  if (data.bug !== undefined && data.bug !== NO_BUG) need(bugs, data.bug, ['bug'], 'planted bug');
  data.check?.leaveOut?.forEach((name, i) => need(requests, name, ['check', 'leaveOut', i], 'request'));
  problems.push(...scenarioOptionProblems(data, protocol, named));
  if (
    data.clients !== undefined &&
    data.clients.count > 0 &&
    data.clients.operations.length === 0 &&
    !data.script?.length
  ) {
    problems.push({ path: ['clients', 'operations'], message: 'clients without operations have nothing to do' });
  }
  data.faults?.forEach((fault, i) => {
    if (fault.at === undefined && fault.when === undefined) {
      problems.push({
        path: ['faults', i],
        message: `a fault needs "at" (a time) or "when" (an event); ${fault.do} has neither`,
      });
    }
  });
  problems.push(...unknownNames(data, [protocol, ...versions]), ...missingNodes(data));
  if (data.check !== undefined && 'model' in data.check) {
    try {
      modelNamed(data.check.model);
    } catch (error) {
      problems.push({ path: ['check', 'model'], message: (error as Error).message });
    }
  }
  return problems;
}

/** The nodes that are there from the beginning. */
export function nodesOf({ nodes }: Scenario): readonly string[] {
  return nodeNames(nodes);
}

/** What its check allows reads to be behind, where that is bounded staleness. */
export function stalenessOf({ check }: Scenario): StalenessBound {
  const { versions, time } = (check !== undefined && 'model' in check ? check.staleness : undefined) ?? {};
  return { ...(versions === undefined ? {} : { versions }), ...(time === undefined ? {} : { us: time }) };
}

/** The model that a scenario's history is judged by; null where it is not, or is one of transactions. */
export function modelOf(scenario: Scenario): AnyModel | null {
  return scenario.check !== undefined && 'model' in scenario.check ? modelNamed(scenario.check.model) : null;
}
