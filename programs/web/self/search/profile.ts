import { compareOutcomes } from '../outcomes/compare-outcomes.js';
import { FieldRules } from '../outcomes/field-rules.js';
import { flatRows } from '../outcomes/outcome.js';
import type { Reply } from '../../../../engine/clients/clients.js';
import { plainEquals } from '../../../../engine/content/plain.js';
import type { Observation } from '../../../../engine/control/aftermath.js';
import { SteeredRun } from '../../../../engine/control/steered-run.js';
import type { Micros, SimulationConfig, TraceEvent } from '../../../../engine/index.js';
import { latin1 } from '../../../../engine/programs/payload-text.js';
import type { StoredTable } from '../../../../engine/programs/stored-state.js';
import { ms } from '../../../../engine/time.js';
import type { Scenario } from '../../../../harness/index.js';
import {
  firstRequestTime,
  requestKinds,
  settleTime,
  withoutLogouts,
  type RequestKind,
  type Step,
} from '../check/experiment.js';
import { isSuccess } from '../../../../harness/reach/reply-status.js';
import { GAP, runSerially, spaced, undisturbed } from '../check/serial-runs.js';
import { backgroundTime } from './probes.js';

/** Earlier steps still belong to the reply, such as the closing of a file. */
const LATE_STEP_MIN: Micros = ms(2);

/** A message that a request makes its server send to another node. */
export interface Effect {
  readonly peer: string;
  readonly label: string;
  /** Its position among the request's messages with this peer and label. */
  readonly nth: number;
  /** The words in its content, which include the names of its tables or keys. */
  readonly words: ReadonlySet<string>;
}

/** The behaviour of a request when it runs alone. */
export interface RequestProfile extends RequestKind {
  readonly reply: Reply;
  readonly duration: Micros;
  readonly effects: readonly Effect[];
  /** The times of the steps that no message has caused, such as the end of a file operation. */
  readonly localSteps: readonly Micros[];
  /** True if a timer of its server fires soon after the reply. */
  readonly hasLateSteps: boolean;
  readonly systemCalls: number;
  /** The names of the tables, keys and stand-ins that it changes. */
  readonly writes: readonly string[];
  /** True if it changes stored data that the scenario does not ignore. */
  readonly hasComparedWrites: boolean;
  /** True if its HTTP method promises a change. */
  readonly shouldWrite: boolean;
}

export interface Profile {
  readonly servers: readonly string[];
  readonly requests: readonly RequestProfile[];
  /** The time that background work needs without a fault. */
  readonly settle: Micros;
}

/**
 * Runs each request alone after the prefix. The requests share one start, but each logout gets its own, because the
 * session may be in memory. Returns null if a run fails.
 * @param settle undefined to measure it
 */
export function profileRequests(
  scenario: Scenario,
  config: SimulationConfig,
  prefix: readonly Step[],
  settle: Micros | undefined,
): Profile | null {
  const kinds = requestKinds(scenario);
  const shared = profileInOneStart(scenario, config, withoutLogouts(kinds), prefix, settle);
  if (shared === null) return null;
  const requests = [...shared.requests];
  for (const logout of kinds.filter(({ endsSession }) => endsSession)) {
    const own = profileInOneStart(scenario, config, [logout], prefix, shared.settle);
    if (own === null) return null;
    requests.push(...own.requests);
  }
  return { ...shared, requests };
}

function profileInOneStart(
  scenario: Scenario,
  config: SimulationConfig,
  kinds: readonly RequestKind[],
  prefix: readonly Step[],
  settle: Micros | undefined,
): Profile | null {
  return SteeredRun.open({ ...undisturbed(config, 'profile'), trace: 'events' }, (run) => {
    run.advanceTo(firstRequestTime(scenario));
    if (typeof runSerially(run, spaced(prefix)) === 'string') return null;
    const restore = run.state.save();
    const servers = run.targets;
    const rules = new FieldRules([], scenario.selfCheck!.ignore);
    const requests = kinds.flatMap((kind) => (restore(), profileRequest(run, kind, servers[0]!, rules) ?? []));
    if (run.failure !== null) return null;
    return { servers, requests, settle: settle ?? (backgroundTime(run, requests, restore) || settleTime({}, false)) };
  });
}

function profileRequest(run: SteeredRun, kind: RequestKind, server: string, rules: FieldRules): RequestProfile | null {
  const steps = kind.steps('c1', 1).map((step) => ({ ...step, target: server }));
  const before = runSerially(run, spaced(steps.slice(0, -1)));
  const [trace, from] = [run.trace!, run.now];
  const firstEvent = trace.length + 1;
  const calls = run.inject({ do: 'crash', target: server, when: { systemCall: '*', node: server, nth: Infinity } });
  const after = runSerially(run, { steps: [{ operation: steps.at(-1)!, pause: 0 }], settle: GAP });
  if (typeof before === 'string' || typeof after === 'string') return null;
  const reply = after.replies[0]!;
  const events = Array.from({ length: trace.length + 1 - firstEvent }, (_, i) => trace.event(firstEvent + i)).filter(
    ({ node }) => node === server,
  );
  return {
    ...kind,
    reply,
    duration: reply.endedAt - from,
    effects: effectsIn(events),
    localSteps: events.flatMap(({ kind: type, time }) =>
      type === 'timer' && time <= reply.endedAt ? time - from : [],
    ),
    hasLateSteps: events.some(({ kind: type, time }) => type === 'timer' && time > reply.endedAt + LATE_STEP_MIN),
    systemCalls: calls(),
    shouldWrite: events.some(({ peer, name = '' }) => peer === 'c1' && /^(POST|PUT|PATCH|DELETE) /.test(name)),
    hasComparedWrites:
      isSuccess(reply) && compareOutcomes(changed(before, after), changed(after, before), rules) !== null,
    writes: [
      ...changedNames(before.state.tables, after.state.tables),
      ...changedNames(after.state.tables, before.state.tables),
    ],
  };
}

function effectsIn(events: readonly TraceEvent[]): Effect[] {
  const effects: Effect[] = [];
  for (const { kind, peer = '', name: label = '', body } of events) {
    const { data } = (body ?? {}) as { readonly data?: string | Uint8Array };
    if (kind !== 'send' || data === undefined || peer === 'c1') continue;
    const nth = effects.filter((other) => other.peer === peer && other.label === label).length + 1;
    effects.push({
      peer,
      label,
      nth,
      words: new Set([peer, ...wordsOf(typeof data === 'string' ? data : latin1(data))]),
    });
  }
  return effects;
}

function changed({ state }: Observation, other: Observation): StoredTable[] {
  return state.tables.filter((table) => !other.state.tables.includes(table));
}

function changedNames(tables: readonly StoredTable[], others: readonly StoredTable[]): string[] {
  return tables.flatMap((table) => {
    if (others.some((other) => other.name === table.name && plainEquals(other.rows, table.rows))) return [];
    if (table.kind === 'inbox') return table.node;
    const names =
      table.name === 'keys'
        ? flatRows([table]).flatMap(({ cells }) => cells.filter(({ path }) => path === 'key'))
        : [{ text: table.name }];
    return names.flatMap(({ text }) => wordsOf(text).slice(-1));
  });
}

function wordsOf(text: string): string[] {
  return text.toLowerCase().match(/\w+/g) ?? [];
}

/** True if a message names something that the request changes. */
export function touches({ words }: Effect, { writes }: RequestProfile): boolean {
  return writes.some((name) => words.has(name));
}
