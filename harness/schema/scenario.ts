import { SELECTOR_UPGRADE_STEP, upgradedFaults, versionSelectorsIn } from '../stored/readers.js';
import {
  plainEquals,
  UsageError,
  type AnyProtocol,
  type NotChecked,
  type Plain,
  type ClientSession,
  type Protocol,
} from '../../engine/index.js';
import { FAULT_FAMILIES } from '../../engine/protocol/fault-model.js';
import { nodesOf } from './nodes-of.js';
import type { AnyModel } from '../../checkers/index.js';
import { checkWithReads, historyCheckOf, historyCheckProblems } from '../history/history-checks.js';
import { unknownNames, unknownRequest } from './known-names.js';
import { membershipProblems } from './membership-problems.js';
import { assumptionProblems } from './assumption-problems.js';
import { unknownName } from '../fields/unknown-name.js';
import { withAgreeingKeys } from './default-keys.js';
import { loadProblems } from './load-problems.js';
import { failoverProblems } from './failover-problems.js';
import { missingNodes } from './missing-nodes.js';
import { scenarioOptionProblems } from './option-problems.js';
import { composeParts, entryProblems, unconnectedPorts, type PartProtocols } from './parts.js';
import { excerpt, parseWith, type Problem } from '../fields/problems.js';
import { requestProblems } from './request-problems.js';
import { parts as partsSchema, scenarioSchema, type RunPlan, type ScenarioData, type ScenarioInput } from './schema.js';
import { protocolsOf } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { setupProblems, withSetupTime } from './setup-time.js';
import { selfCheckProblems, withSelfCheck } from './self-check.js';
import { withGivenState } from './state/expand-state.js';
import { withCheckFiles, type CodeFiles } from '../history/check-files.js';
import { sessionProblems, withoutSessionCode } from './session-field.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';

/** A validated scenario: a protocol, its environment and workload, the faults to inject, and the checks to run. */
export interface Scenario extends ScenarioData {
  readonly kind: 'scenario';
  readonly protocol: AnyProtocol;
  readonly versions: Readonly<Record<string, AnyProtocol>>;
  /** The function that was given as `clients.session`. That field is then `true`. */
  readonly session?: ClientSession;
  /** The file that the scenario was loaded from; undefined for a built-in scenario. */
  readonly file: string | undefined;
  /**
   * True if the user chose the scenario by its name in the catalogue, and so cannot edit it.
   *
   * @internal
   */
  readonly isBuiltIn?: boolean | undefined;
  /**
   * Finds a protocol that a setting names for a part.
   *
   * @internal
   */
  readonly partProtocols?: PartProtocols;
  /** The explicit plan from a repro, if one replaced the scenario's own nodes, clients and faults. */
  readonly plan?: RunPlan;
  /**
   * The `swarm` that the plan has replaced. It still says which faults the system claims to tolerate.
   *
   * @internal
   */
  readonly replacedSwarm?: Scenario['swarm'];
  /**
   * The number of nodes before the plan replaced them.
   *
   * @internal
   */
  readonly replacedNodeCount?: number;
  /** The input before parsing, which `withSettings` edits. */
  readonly input: ScenarioInput;
  /**
   * The options that `withSettings` has set, and that `swarm.options` therefore leaves alone.
   *
   * @internal
   */
  readonly fixedOptions?: readonly string[];
  /**
   * The protocols that settings have put in. The scenario's own files do not define them.
   *
   * @internal
   */
  readonly setProtocols?: readonly AnyProtocol[];
  /**
   * The scenario that `withSettings` has changed. A claim that only the settings rule out is no mistake.
   *
   * @internal
   */
  readonly beforeSettings?: Scenario;
  /**
   * The script that the scenario was loaded from. A search begins where its actions end.
   *
   * @internal
   */
  readonly prefix?: {
    readonly text: string;
    readonly protocolNamed: (name: string) => AnyProtocol;
    /** The fields of the protocol's own scenario that the script does not have. */
    readonly omitted: readonly NotChecked[];
  };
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
  /**
   * Loads the files that a `check` names.
   *
   * @internal
   */
  readonly codeFiles?: CodeFiles;
}

type Optional<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

type ClientsInput = NonNullable<ScenarioInput['clients']>;

/** The argument of `defineScenario`. `P` is the shape of the protocol, which gives a session its types. */
// oxlint-disable-next-line typescript/no-explicit-any
export type ScenarioDefinition<P = any> = Omit<ScenarioInput, 'clients'> &
  ScenarioParts & {
    readonly protocol: Protocol<P>;
    clients?:
      | (Omit<ClientsInput, 'operations' | 'session'> &
          Partial<Pick<ClientsInput, 'operations'>> & { session?: ClientSession<P> | true | undefined })
      | undefined;
  };

/** One part of a `SystemDefinition`. */
export type PartDefinition = Omit<NonNullable<ScenarioInput['parts']>[string], 'protocol'> & {
  readonly protocol: AnyProtocol;
};

/** The argument of `defineScenario` for a composed system, in which `parts` replaces `protocol` and `nodes`. */
// oxlint-disable-next-line typescript/no-explicit-any
export type SystemDefinition<P = any> = Omit<ScenarioDefinition<P>, 'protocol' | 'nodes' | 'parts'> & {
  readonly parts: Readonly<Record<string, PartDefinition>>;
};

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
// oxlint-disable-next-line typescript/no-explicit-any
export function defineScenario<P = any>(definition: ScenarioDefinition<P> | SystemDefinition<P>): Scenario {
  const { protocol, versions, file, ...input } = definition as ScenarioInput & ScenarioParts;
  if (input.parts === undefined) return makeScenario(input, { protocol, versions, file });
  if (protocol !== undefined)
    throw new ScenarioError(file ?? nameOf(input), [{ path: ['protocol'], message: EITHER_PROTOCOL_OR_PARTS }]);
  const given = (definition as SystemDefinition).parts;
  const named = Object.entries(given).map(([name, part]) => {
    if (typeof part?.protocol?.onRequest === 'object') return [name, { ...part, protocol: part.protocol.name }];
    const message = `expected a protocol object, got ${excerpt(part?.protocol)}`;
    throw new ScenarioError(file ?? nameOf(input), [{ path: ['parts', name, 'protocol'], message }]);
  });
  const protocols = Object.values(given).map((part) => part.protocol);
  const partProtocols: PartProtocols = (wanted, part) => {
    const found = [given[part]?.protocol, ...protocols].find((one) => one?.name === wanted);
    if (found !== undefined) return found;
    const known = [...new Set(protocols.map(({ name }) => name))].join(', ');
    throw new UsageError(
      'unknown-protocol',
      `unknown protocol ${JSON.stringify(wanted)}`,
      `the scenario has: ${known}`,
    );
  };
  return makeSystemScenario({ ...input, parts: Object.fromEntries(named) }, { partProtocols, versions, file });
}

export const EITHER_PROTOCOL_OR_PARTS = 'expected either protocol or parts, got both';

/**
 * Builds a scenario that has `parts`, from which its protocol and its nodes follow.
 *
 * @param sources includes `protocol` if the input was derived from a scenario, and so already lists its nodes
 */
export function makeSystemScenario(
  input: { readonly name?: unknown; readonly nodes?: unknown; readonly parts?: unknown },
  sources: Optional<ScenarioParts> & { readonly partProtocols: PartProtocols },
): Scenario {
  const { partProtocols } = sources;
  const invalid = (problems: readonly Problem[]): ScenarioError =>
    new ScenarioError(sources.file ?? nameOf(input), problems);
  const parsed = parseWith(partsSchema, input.parts);
  if ('problems' in parsed) throw invalid(parsed.problems.map((one) => ({ ...one, path: ['parts', ...one.path] })));
  const composed = composeParts(nameOf(input), parsed.data, partProtocols);
  if ('problems' in composed) throw invalid(composed.problems);
  const { protocol } = composed;
  const { nodes } = protocol.system!;
  const isDerived = [nodes, sources.protocol?.system?.nodes].some((list) => plainEquals(list, input.nodes as Plain));
  if (input.nodes !== undefined && !isDerived)
    throw invalid([
      { path: ['nodes'], message: 'a scenario with parts has no nodes of its own; set the nodes of a part' },
    ]);
  return {
    ...checkedScenario({ ...input, nodes } as unknown as ScenarioInput, { ...sources, protocol }),
    partProtocols,
  };
}

/** Like `defineScenario`, but takes the data fields and the protocol separately. */
export function makeScenario(
  input: ScenarioInput,
  parts: Pick<Scenario, 'protocol'> & Optional<ScenarioParts>,
): Scenario {
  if (input?.parts === undefined) return checkedScenario(input, parts);
  const { partProtocols } = parts as Partial<Scenario>;
  if (partProtocols !== undefined) return makeSystemScenario(input, { ...parts, partProtocols });
  throw new ScenarioError(parts.file ?? nameOf(input), [{ path: ['parts'], message: EITHER_PROTOCOL_OR_PARTS }]);
}

function checkedScenario(
  asGiven: ScenarioInput,
  parts: Pick<Scenario, 'protocol' | 'isBuiltIn' | 'session' | 'setProtocols'> & Optional<ScenarioParts>,
): Scenario {
  const { input: plain, session, problems: ofSession } = withoutSessionCode(upgradedFaults(asGiven), parts.session);
  const { data: input, problems: ofFiles } = withCheckFiles(plain, parts.codeFiles);
  const selectors = versionSelectorsIn(input).map((path) => ({
    path: path.split('.'),
    message: SELECTOR_UPGRADE_STEP,
  }));
  const early = [...selectors, ...ofSession, ...ofFiles];
  const parsed = early.length > 0 ? { problems: early } : parseWith(scenarioSchema, input);
  if ('problems' in parsed) throw new ScenarioError(parts.file ?? nameOf(input), parsed.problems);
  const given = withGivenState(withSelfCheck(withSetupTime(parsed.data as ScenarioData)), parts.protocol);
  const written = given.data;
  const mistakes = [
    ...given.problems,
    ...sessionProblems(written, session),
    ...crossProblems(written, parts.protocol, parts.versions ?? {}),
  ];
  const { data, problems } =
    mistakes.length > 0 ? { data: written, problems: mistakes } : withAgreeingKeys(written, parts.protocol);
  if (problems.length > 0) throw new ScenarioError(parts.file ?? data.name, problems);
  return {
    ...(data.history === 'measured' ? withoutHistoryChecks(data) : data),
    ...defaultSwarm(data),
    kind: 'scenario',
    protocol: parts.protocol,
    versions: parts.versions ?? {},
    ...(session && { session }),
    file: parts.file,
    ...(parts.isBuiltIn === true && { isBuiltIn: true }),
    ...(parts.setProtocols && { setProtocols: parts.setProtocols }),
    input,
  };
}

/** A campaign without any fault would test little. The experiments of `model: self` are a search of their own. */
function defaultSwarm({ swarm, faults = [], selfCheck }: ScenarioData): Pick<ScenarioData, 'swarm'> {
  return swarm === undefined && faults.length === 0 && selfCheck === undefined ? { swarm: {} } : {};
}

/** With `history: measured`, no history is kept, so the checks that need one are removed. */
function withoutHistoryChecks(data: ScenarioData): ScenarioData {
  const { check: _, properties: __, progress: ___, availability: ____, recovery: _____, ...rest } = data;
  return rest;
}

function nameOf(input: object): string {
  const name = (input as { readonly name?: unknown } | null)?.name;
  return typeof name === 'string' ? name : 'scenario';
}

/** The value of `bug` that turns the planted bug off. */
export const NO_BUG = 'none';

const FAMILY_NAMES = { what: 'fault family', owner: 'splitbrain', known: FAULT_FAMILIES };

/** Validation that the schema cannot express, such as names that the protocol or the scenario must define. */
function crossProblems(data: ScenarioData, protocol: AnyProtocol, named: Scenario['versions']): Problem[] {
  const versions = Object.values(named);
  const problems = [...entryProblems(data, protocol), ...unconnectedPorts(protocol, {}, ['protocol'])];
  if (problems.length > 0) return problems;
  problems.push(...requestProblems(data, protocol), ...loadProblems(data, protocol), ...setupProblems(data, protocol));
  problems.push(...selfCheckProblems(data, protocol, nodesOf(data)));
  const bugs = [protocol, ...versions].flatMap((one) => Object.keys(one.bugs));
  if (data.bug !== undefined && data.bug !== NO_BUG && !Object.hasOwn(protocol.bugs, data.bug))
    problems.push(...unknownName(data.bug, ['bug'], { what: 'planted bug', owner: protocol.name, known: bugs }));
  data.check?.leaveOut?.forEach((name, i) =>
    problems.push(...unknownRequest(name, ['check', 'leaveOut', i], protocol)),
  );
  for (const family of protocol.faultModel?.families ?? [])
    problems.push(...unknownName(family, ['protocol', 'faultModel', 'families'], FAMILY_NAMES));
  if ((data.swarm?.byzantine ?? data.swarm?.families?.includes('byzantine')) && !nodeKindOf(protocol).canCopyState)
    problems.push({ path: ['swarm'], message: `twins need a protocol of handlers, not ${nodeKindOf(protocol).name}` });
  problems.push(...scenarioOptionProblems(data, protocol, named), ...idleClientProblems(data));
  data.faults?.forEach((fault, i) => {
    if (fault.at === undefined && fault.when === undefined) {
      problems.push({
        path: ['faults', i],
        message: `a fault needs "at" (a time) or "when" (a trigger); this ${fault.do} has neither`,
      });
    }
  });
  problems.push(...unknownNames(data, [protocol, ...versions]), ...missingNodes(data));
  for (const node of new Set(protocolsOf(protocol).flatMap((one) => nodeKindOf(one).addressedNodes ?? [])))
    problems.push(...unknownName(node, ['addresses'], { what: 'node', owner: 'the scenario', known: nodesOf(data) }));
  problems.push(...failoverProblems(data, protocol, nodesOf(data)));
  problems.push(...assumptionProblems(data, protocol, named, nodesOf(data)), ...membershipProblems(data, protocol));
  const ofParts = Object.entries(data.parts ?? {}).flatMap(([name, part]) =>
    historyCheckProblems({ ...part, givenState: data.givenState }, ['parts', name]),
  );
  const ofCheck = historyCheckProblems(data, []);
  return [...problems, ...(ofCheck.length > 0 ? ofCheck : finalReadsProblems(data)), ...ofParts];
}

function idleClientProblems({ clients, script = [] }: ScenarioData): Problem[] {
  // Clients that stop at once still serve interventions.
  const sendsRequests = clients !== undefined && clients.count > 0 && clients.stop !== 0;
  if (!sendsRequests || hasWorkload(clients) || script.length > 0) return [];
  const message = 'clients need at least one operation or a session, unless the scenario has a script';
  return [{ path: ['clients', 'operations'], message }];
}

function finalReadsProblems({ finalReads = false, check, parts }: ScenarioData): Problem[] {
  if (finalReads === false || (finalReads !== true && finalReads.operations !== undefined)) return [];
  const { names = [], sequence } = checkWithReads({ check, parts })?.reads ?? {};
  if (names.length > 0 || sequence !== undefined) return [];
  const why = check === undefined ? 'the scenario has no check' : 'the check has no request that reads everything';
  return [{ path: ['finalReads'], message: `${why}; list the requests to send in finalReads.operations` }];
}

/** Returns the model that the history is checked against; null if there is no check, or the check has no model. */
export function modelOf(scenario: Scenario): AnyModel | null {
  return historyCheckOf(scenario)?.model ?? null;
}
