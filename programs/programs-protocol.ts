import { getOrInsert } from '../base/maps.js';
import { isObject } from '../base/objects.js';
import {
  defineProtocol,
  type AnyRequest,
  type CallResult,
  type Node,
  type Plain,
  type Protocol,
  type Role,
} from '../engine/index.js';
import { UNKNOWN_ROLE, ANY_MESSAGE, ANY_PORT, type Machine, type Packet } from '../engine/programs/operating-system.js';
import type { NodeKind } from '../engine/protocol/node-kind.js';
import { consensusChecks } from './consensus-checks.js';
import { convergenceChecks } from './convergence/convergence-checks.js';
import { agreedLeaderChecks, electionStateOf } from './election-checks.js';
import { watchingGuessedRoles } from './guessed-roles.js';
import { TIMER_NAMES } from './javascript/process/timers.js';
import { ProgramSystem } from './program-system.js';
import { ProgramTable } from './program-table.js';
import type { ProgramsDefinition, ProgramsShape, UntypedRequests } from './programs-definition.js';
import type { RuntimeExtension } from './runtime-extension.js';
import { maelstromKind } from './services/maelstrom/maelstrom-node.js';
import { exitingWhenIdle, SETUP_NODE, simulateSetup } from './simulate-setup.js';
import type { Preparation } from './startable-program.js';

type AnyNode = Node<ProgramsShape>;

const PROGRAMS: NodeKind = {
  name: 'programs',
  canCopyState: false,
  hasUserHandlers: false,
  explainedBy: 'causes',
  declaresMessages: false,
  runsInBrowser: false,
  needsMacrotask: true,
  hasProcesses: true,
  isCostly: true,
  usesHostNames: true,
  hasEnvironment: true,
  hasFinalReads: true,
  // Ordinary programs often trust `Date.now()`.
  clockFaultWeight: 2,
  onTerminate: (node) => ProgramSystem.entered.terminate(node as AnyNode),
};

/** The parts of a composed system must have the same function. */
const boots = new WeakMap<RuntimeExtension, NodeKind['boot']>();

function bootWith(extension: RuntimeExtension): NodeKind['boot'] {
  return getOrInsert(boots, extension, () => (cluster) => new ProgramSystem(cluster, extension));
}

const ON_CONNECTION = {
  open: (node: AnyNode, peer: string) => ProgramSystem.entered.notice(node, 'open', peer),
  reset: (node: AnyNode, peer: string) => ProgramSystem.entered.notice(node, 'reset', peer),
};

/** Equal peers that get their members and their transport from the hooks behave much like handlers. */
function libraryKind({ library }: ProgramsDefinition, table: ProgramTable): Partial<NodeKind> {
  const arePeers = library === true && table.all.length === 1;
  return arePeers ? { canHoldMessages: true, hasProcesses: false, usesHostNames: false } : {};
}

/**
 * Builds the protocol that `definePrograms` returns.
 *
 * @throws UsageError if the definition is invalid, or names a program that does not exist or cannot be built
 */
export function programsProtocol<State extends object, Requests extends object>(
  definition: ProgramsDefinition<State, Requests>,
  extension: RuntimeExtension,
): Protocol<ProgramsShape<State, Requests>> {
  const table = new ProgramTable(definition as ProgramsDefinition, extension);
  const { name = 'programs', messages = [], crashScope, marks } = definition;
  const { faultModel = table.all.every((one) => one.faultModel) ? table.all[0]?.faultModel : undefined } = definition;
  const { client, env } = table;
  const logMarks = [...new Set(table.logRules.map(({ mark }) => mark))];
  const ofPrograms = new Set(table.all.flatMap((program) => program.invariants ?? []));
  const readyMade = [
    ...consensusChecks(definition.consensus, definition.status !== undefined),
    ...agreedLeaderChecks(definition.agreedLeader, definition.status),
    ...convergenceChecks(definition.convergence, definition.requests),
  ];
  const own = watchingGuessedRoles((definition as ProgramsDefinition).invariants ?? []);
  const invariants = [...readyMade, ...own, ...ofPrograms];
  // The application's own roles keep the default name, because all nodes share one.
  const termName = table.declaresRoles ? undefined : table.all.find((program) => program.termName)?.termName;
  const handlers = <T>(names: readonly string[], handler: T): Record<string, T> =>
    Object.fromEntries(names.map((one) => [one, handler]));
  const protocol = {
    name,
    options: env,
    ...(invariants.length > 0 && { invariants }),
    ...(marks && { marks: [...new Set([...marks, ...logMarks])] }),
    ...(faultModel && { faultModel }),
    ...(termName && { termName }),
    nodeKind: {
      ...PROGRAMS,
      ...libraryKind(definition as ProgramsDefinition, table),
      ...(table.workload && maelstromKind()),
      boot: bootWith(extension),
      crashScope,
      files: table.files,
      recordedStates: table.recording?.states,
      logMarks,
      addressedNodes: table.addresses.nodes.filter(
        (node) => !table.all.some(({ hostName }) => hostName?.name === node),
      ),
      isService: (node) => table.programOf(node).isService === true,
      ...(definition.consensus && { reportsPosition: (node: string) => table.programOf(node).isService !== true }),
      codeOf: (node) => table.codeOf(node),
      replicas(nodes) {
        if (table.all.every(({ standbyOf }) => standbyOf === undefined)) return [];
        const upstreams = nodes.map((node) => table.programOf(node).standbyOf);
        return nodes.filter((node, i) => upstreams[i] !== undefined || upstreams.includes(node));
      },
      ...((table.recording !== undefined || table.all.some((program) => 'prepare' in program)) && {
        prepare: (machine) => prepare(definition as ProgramsDefinition, table, machine),
      }),
      client: client && ((machine, call) => ProgramSystem.entered.call(machine, call, table)),
    } satisfies NodeKind,
    volatile: () => ({}),
    role: ({ volatile }: AnyNode) => roleIn(electionStateOf(volatile)),
    onStart: (node: AnyNode) => ProgramSystem.entered.start(node, table),
    onMessage: handlers([ANY_MESSAGE, ...messages], (node: AnyNode, packet: Packet, from: string) =>
      ProgramSystem.entered.deliver(node, packet, from),
    ),
    ...(definition.library === true && { onConnection: ON_CONNECTION }),
    onTimer: handlers(TIMER_NAMES, (node: AnyNode, _: unknown, key: string) => ProgramSystem.entered.wake(node, key)),
    onRequest: handlers(table.requests, (node: AnyNode, request: AnyRequest) =>
      ProgramSystem.entered.serve(node, request),
    ),
    onResult: handlers([ANY_PORT], (node: AnyNode, result: CallResult, call: number) =>
      ProgramSystem.entered.settle(node, call, result),
    ),
    queueLength: ({ volatile: { queueLength } }: AnyNode) => (Number.isInteger(queueLength) ? queueLength : 0),
  };
  // The shape describes only what invariants see, so it does not list the handlers above.
  return defineProtocol<ProgramsShape<State, Requests>>(protocol as never);
}

function prepare(definition: ProgramsDefinition, table: ProgramTable, machine: Machine): void {
  const { name: node } = machine;
  const { extension } = table;
  const env = machine.options() as Preparation['env'];
  const recorded = table.recording?.stateOf(machine);
  table.programOf(node).prepare?.({
    node,
    env,
    recorded,
    programs: new Map(machine.members().map((name) => [name, table.programOf(name)])),
    simulate(server, command, defaults) {
      // A service that needs a preparation of its own could depend on this one.
      const services = machine.members().flatMap((name) => {
        const program = table.programOf(name);
        return program.isService === true && program.prepare === undefined ? [[name, program] as const] : [];
      });
      const { client: _client, maelstrom: _workload, ...shared } = definition;
      const setup = exitingWhenIdle(
        new ProgramTable({ ...shared, programs: command }, extension).programOf(SETUP_NODE),
      );
      const programs = { [node]: server, [SETUP_NODE]: setup, ...Object.fromEntries(services) };
      const protocol = programsProtocol<ProgramsShape['volatile'], UntypedRequests>(
        {
          ...shared,
          programs,
          env: { ...defaults, ...env },
          invariants: [],
          onFailure: 'violation',
        },
        extension,
      );
      simulateSetup(protocol, [node, ...services.map(([name]) => name)], command, server);
    },
  });
}

function roleIn({ role, term }: Partial<Record<string, Plain>>): Role {
  const name = typeof role === 'string' ? role : UNKNOWN_ROLE;
  if (typeof term === 'number' || typeof term === 'string') return { name, term };
  if (typeof term === 'bigint') return { name, term: Number(term) };
  // A ballot such as `{ round: 3, node: 'n1' }` is shown as `3.n1`.
  return isObject(term) ? { name, term: Object.values(term).join('.') } : { name };
}
