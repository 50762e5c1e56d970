import { behindDraft } from '../../../../engine/content/container-draft.js';
import { ownCopy } from '../../../../engine/content/own-copy.js';
import type { AnyProtocol, Invariant, Node, Plain, Random, TraceEvent, TraceLog } from '../../../../engine/index.js';
import { mapProtocols } from '../../../../engine/layout/system-protocol.js';
import { REPEATABLE, type AnyHandler } from '../../../../engine/protocol/runtime.js';
import type { RunOptions, Scenario, ScenarioRun } from '../../../../harness/index.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import type { Repro } from '../../repro/repro.js';
import { executeRepro } from '../../repro/run-repro.js';
import { TracedCalls } from '../calls.js';
import { WITH_STATES } from '../narrator.js';
import { identityOf } from '../../../../engine/layout/twin-names.js';
import type { StepNode } from '../../../../engine/nodes/step.js';

/** The trace keeps every state of the run in memory, so longer runs are not traced. */
export const EXPLAINED_EVENTS_MAX = 200_000;

export type NodeState = { readonly durable: Plain; readonly volatile: Plain };

/** One call of a handler, with everything that is needed to execute the call again. */
export interface RecordedStep {
  /** The trace event that started the step. */
  readonly event: TraceEvent;
  /** For a twin, `id` is its name in the trace. */
  readonly node: Pick<Node, 'id' | 'members' | 'peers' | 'options'>;
  readonly protocol: AnyProtocol;
  /** The handler's position in the protocol definition, such as `onMessage.Vote`. */
  readonly title: string;
  readonly handler: AnyHandler;
  readonly args: readonly [unknown, unknown];
  /** The states are immutable values, because the run is in recorded mode. */
  readonly before: NodeState;
  readonly after: NodeState;
  /** The node's monotonic clock, if an earlier step has read it. A first reading would make random choices. */
  readonly clock: number | undefined;
  /** The handler's clock readings and random choices, in order. `pick` is stored as the index of the item. */
  readonly answers: readonly (readonly [question: string, answer: number | boolean])[];
}

type Call = Omit<RecordedStep, 'event' | 'after'> & { after: NodeState };

/**
 * Creates the invariants that only observe a protocol, or one part of a system. `current` returns the position of the
 * latest step in the list of steps.
 */
export type Observer = (current: () => number, protocol: AnyProtocol) => readonly Invariant<object>[];

/**
 * Runs a repro and records every step. The recording wraps the protocol's handlers, so other runs pay nothing for it,
 * and it changes neither the events nor the digest.
 *
 * @param scenario the scenario with the repro's plan applied
 */
export function recordSteps(
  scenario: Scenario,
  repro: Repro,
  observer: Observer | null,
  options: Partial<RunOptions>,
): { readonly run: ScenarioRun; readonly steps: readonly RecordedStep[] } {
  const calls: Call[] = [];
  const stateRecorder: Invariant<object> = {
    name: 'state recorder',
    says: 'Records the state after each step.',
    memory: () => null,
    seesByzantine: true,
    afterStep(_, { id, durable, volatile }) {
      // The first step of a copied twin runs no handler.
      if (identityOf(calls.at(-1)!.node.id) === id) calls.at(-1)!.after = { durable, volatile } as NodeState;
      return null;
    },
  };
  const protocol = mapProtocols(scenario.protocol, (own) => ({
    ...recording(own, calls),
    invariants: [stateRecorder, ...(observer?.(() => calls.length - 1, own) ?? []), ...(own.invariants ?? [])],
  }));
  const versions = mapValues(scenario.versions, (version) => recording(version, calls));
  const run = executeRepro({ ...scenario, protocol, versions }, repro, {
    ...options,
    ...WITH_STATES,
    ...PURPOSE.comparison,
  });
  return { run, steps: withEvents(calls, run.result.trace!) };
}

function mapValues<From, To>(record: Readonly<Record<string, From>>, map: (value: From, key: string) => To) {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}

function recording(protocol: AnyProtocol, calls: Call[]): AnyProtocol {
  const clockReaders = new Set<string>();
  const wrap =
    (handler: AnyHandler, title: string): AnyHandler =>
    (given, first, second) => {
      const node = given as Node;
      const { members, peers, options } = node;
      const id = (given as StepNode).endpoint as Node['id'];
      const before = { durable: behindDraft(node.durable), volatile: behindDraft(node.volatile) } as NodeState;
      const answers: [string, number | boolean][] = [];
      // The handler may modify its input.
      const args = [ownCopy(first), ownCopy(second)] as const;
      calls.push({
        node: { id, members, peers, options },
        protocol,
        title,
        handler: (Reflect.get(handler, REPEATABLE) as AnyHandler | undefined) ?? handler,
        args,
        before,
        after: before,
        clock: clockReaders.has(id) ? node.monotonic() : undefined,
        answers,
      });
      const result = handler(answerRecording(node, answers), first, second);
      if (answers.some(([question]) => question === 'monotonic')) clockReaders.add(id);
      return result;
    };
  const groups = (['onMessage', 'onTimer', 'onRequest', 'onResult', 'onDisk', 'onConnection'] as const).flatMap(
    (group) => {
      const handlers = protocol[group] as Readonly<Record<string, AnyHandler | undefined>> | undefined;
      if (handlers === undefined) return [];
      return [[group, mapValues(handlers, (handler, name) => handler && wrap(handler, `${group}.${name}`))] as const];
    },
  );
  const onStart = (Reflect.get(protocol, 'onStart') ?? (() => undefined)) as AnyHandler;
  return { ...protocol, ...Object.fromEntries(groups), onStart: wrap(onStart, 'onStart') } as AnyProtocol;
}

function answerRecording(node: Node, answers: [string, number | boolean][]): Node {
  const noted = <Answer extends number | boolean>(question: string, answer: Answer): Answer => {
    answers.push([question, answer]);
    return answer;
  };
  const random: Random = {
    integer: (label, min, max) => noted(`integer ${label}`, node.random.integer(label, min, max)),
    chance: (label, probability) => noted(`chance ${label}`, node.random.chance(label, probability)),
    unit: (label) => noted(`unit ${label}`, node.random.unit(label)),
    pick: (label, items) => items[noted(`pick ${label}`, node.random.pick(label, [...items.keys()]))]!,
  };
  return Object.assign(Object.create(node) as Node, {
    random,
    rarely: (label: string) => noted(`rarely ${label}`, node.rarely(label)),
    monotonic: () => noted('monotonic', node.monotonic()),
    wall: () => noted('wall', node.wall()),
  });
}

/** Pairs each call with its trace event. At each node, the calls and their events are in the same order. */
function withEvents(calls: readonly Call[], trace: TraceLog): RecordedStep[] {
  const waiting = new Map<string, TraceEvent[]>();
  const traced = new TracedCalls(trace);
  for (const event of [...trace.events(['start', 'deliver', 'timer', 'sync', 'connection'])].reverse()) {
    // A start without a recorded state ran no handler, because a fault crashed the node first.
    if (event.kind === 'start' && (event.changes === undefined || event.why === 'twin')) continue;
    const key = `${event.node} ${traced.endedAt(event.id) === undefined ? titleOf(event) : 'onResult'}`;
    if (!waiting.has(key)) waiting.set(key, []);
    waiting.get(key)!.push(event);
  }
  return calls.flatMap((call) => {
    // The trace does not name the port of a reply.
    const event = waiting.get(`${call.node.id} ${call.title.replace(/^onResult\..*/s, 'onResult')}`)?.pop();
    // The continuation after the end of a run is not in the trace.
    return event === undefined ? [] : { ...call, event };
  });
}

function titleOf({ kind, name = '' }: TraceEvent): string {
  if (kind === 'deliver')
    return name.startsWith('request:') ? name.replace('request:', 'onRequest.') : `onMessage.${name}`;
  if (kind === 'timer') return `onTimer.${name}`;
  if (kind === 'connection') return `onConnection.${name}`;
  return kind === 'start' ? 'onStart' : name;
}
