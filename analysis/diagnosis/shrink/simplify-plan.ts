import { formatPlain } from '../../../engine/content/format-plain.js';
import { kindOf } from '../../../engine/faults/fault.js';
import type { ClientsConfig, Fault, Micros } from '../../../engine/index.js';
import { US_PER_MS, US_PER_SECOND } from '../../../engine/time.js';
import type { RunPlan } from '../../../harness/index.js';
import { edit } from './edit.js';
import { fewerNodes } from './node-names.js';
import { hasRandomWorkload } from './plan-entries.js';
import { fewerSteps, joinedTransactions, oneKey } from './simplify-arguments.js';
import { simplerCallTriggers } from './system-call-triggers.js';
import { definedFields } from '../../../base/maps.js';

/**
 * Returns plans that are simpler than the given one in one respect, simplest first.
 *
 * @param special nodes that must be kept
 */
export type Simplification = (plan: RunPlan, special: readonly string[]) => readonly RunPlan[];

/** The units to which times are rounded. */
export const UNITS: readonly Micros[] = [US_PER_SECOND, 100 * US_PER_MS, 10 * US_PER_MS, US_PER_MS];

export const COARSE_SIMPLIFICATIONS: readonly Simplification[] = [
  withDurations,
  oneKey,
  fewerNodes,
  withoutSettings,
  simplerClients,
  exactClocks,
  fewerSettings,
];

/** The order of these simplifications matters, because removing nodes first makes all later passes faster. */
export const FINE_SIMPLIFICATIONS: readonly Simplification[] = [
  fewerNodes,
  withoutSettings,
  simplerClients,
  exactClocks,
  fewerSettings,
  fewerClients,
  singleTarget,
  fewerRepeats,
  simplerCallTriggers,
  joinedTransactions,
  fewerSteps,
];

/** These simplifications make a plan easier to read, but no smaller. */
export const ROUNDINGS: readonly Simplification[] = [roundTimes, roundOperations, simplerFaults];

/**
 * Replaces a pair of faults, such as a crash and a restart, with a single fault that has a duration. This prevents the
 * shrinker from removing the restart while keeping the crash.
 */
export function withDurations(plan: RunPlan): RunPlan[] {
  const { faults: before = [] } = plan;
  const faults: Fault[] = [...before];
  for (const end of before) {
    const open = faults.filter((one) => one.for === undefined && one.at! < end.at! && isEndedBy(one, end));
    if (open.length !== 1) continue;
    faults[faults.indexOf(open[0]!)] = { ...open[0]!, for: end.at! - open[0]!.at! };
    faults.splice(faults.indexOf(end), 1);
  }
  return faults.length === before.length ? [] : [{ ...plan, faults }];
}

/** Keeps only the first of the faults that differ in nothing but their times, if that removes at least half. */
export function firstOccurrences(plan: RunPlan): RunPlan[] {
  const { faults = [] } = plan;
  const alike = Map.groupBy(faults, (fault) => JSON.stringify({ ...fault, at: 0 }));
  const first = Array.from(alike.values(), ([fault]) => fault!);
  return first.length > 0 && 2 * first.length <= faults.length ? [{ ...plan, faults: first }] : [];
}

function isEndedBy(fault: Fault, end: Fault): boolean {
  const nodesOf = (one: Fault): string => JSON.stringify('target' in one && one.target);
  return kindOf(end).undoes?.(end, fault) === true && nodesOf(fault) === nodesOf(end);
}

/**
 * Returns plans in which one group of settings is reset to its defaults. Protocol options are kept, because removing an
 * option that is needed for safety would make the run fail for a different reason.
 */
function withoutSettings(plan: RunPlan): RunPlan[] {
  const fields = ['disk', 'network', 'clients', 'standby', 'zones'] as const;
  // Without their set-up, the clients would fail for a different reason.
  return fields
    .filter((field) => plan[field] !== undefined && !(field === 'clients' && plan.clients?.setup !== undefined))
    .map((field) => edit(plan, (draft) => delete draft[field]));
}

/**
 * Returns plans in which the clients have no opening phase, or may use every node. The opening phase is either removed
 * or extended to the whole run. If it must stay, the settings that only affect generated operations are removed.
 */
export function simplerClients(plan: RunPlan): RunPlan[] {
  if (plan.clients === undefined) return [];
  const { opening, ...usual } = plan.clients;
  const { target, ...anyTarget } = plan.clients;
  const simpler: ClientsConfig[] = typeof target === 'object' && !hasRandomWorkload(plan) ? [anyTarget] : [];
  if (opening !== undefined) {
    const { until } = opening;
    const settings = definedFields(opening, ['timeout', 'target', 'calls']);
    simpler.push(usual);
    // Clients that generate operations need their usual settings to make progress.
    if (!hasRandomWorkload(plan)) simpler.push({ ...usual, ...settings });
    if (Object.keys(settings).length + 1 < Object.keys(opening).length)
      simpler.push({ ...usual, opening: { until, ...settings } });
  }
  return simpler.map((clients) => ({ ...plan, clients }));
}

function exactClocks(plan: RunPlan): RunPlan[] {
  const { clocks } = plan;
  const areExact = clocks?.offsetMax === 0 && clocks.driftPpmMax === 0 && clocks.perNode === undefined;
  const exact = { offsetMax: 0, driftPpmMax: 0 };
  const resets = clocks?.resetOnRestart === true;
  return [
    ...(areExact && !resets ? [] : [{ ...plan, clocks: exact }]),
    ...(!areExact && resets ? [{ ...plan, clocks: { ...exact, resetOnRestart: true } }] : []),
  ];
}

/** Returns plans with one network or disk setting removed. */
function fewerSettings(plan: RunPlan): RunPlan[] {
  return (['network', 'disk'] as const).flatMap((part) =>
    Object.keys(plan[part] ?? {}).map((name) =>
      edit(plan, (draft) => delete (draft[part] as Record<string, unknown>)[name]),
    ),
  );
}

function fewerClients(plan: RunPlan): RunPlan[] {
  const { script = [] } = plan;
  // Keep all clients if they still generate random operations. They do so only when a liveness violation is being
  // shrunk, and in that case fewer clients would mean fewer attempts to make progress.
  if (hasRandomWorkload(plan)) return [];
  const names = [...new Set(script.map(({ client }) => client))].sort(
    (a, b) => Number(a.slice(1)) - Number(b.slice(1)),
  );
  if (names.every((name, i) => name === `c${i + 1}`) && names.length <= 1) return [];
  // With `acquire { owner: c2 }` from c1, the failure may remain, but would look like a misuse of the service.
  const words = new Set(script.flatMap(({ args }) => formatPlain(args, Infinity).split(/\W+/)));
  if (names.some((name) => words.has(name))) return [];
  const renamed = (nameOf: (name: string) => string): RunPlan =>
    edit(plan, (draft) => {
      if (draft.clients !== undefined) draft.clients.count = new Set(names.map(nameOf)).size;
      for (const operation of draft.script!) operation.client = nameOf(operation.client);
    });
  const inOrder = (name: string): string => `c${names.indexOf(name) + 1}`;
  const merged = names.slice(1).map((gone, i) => renamed((name) => inOrder(name === gone ? names[i]! : name)));
  const isInOrder =
    names.every((name, i) => name === `c${i + 1}`) && (plan.clients?.count ?? names.length) === names.length;
  return [renamed(() => 'c1'), ...merged, ...(isInOrder ? [] : [renamed(inOrder)])];
}

/** Returns plans in which an operation that retried on several nodes is sent to only one of them. */
function singleTarget(plan: RunPlan): RunPlan[] {
  const { script = [] } = plan;
  return script.flatMap((one, i) => {
    if (one.target === undefined || typeof one.target === 'string') return [];
    return [...new Set(one.target)].map((target) => edit(plan, (draft) => (draft.script![i]!.target = target)));
  });
}

/** Returns plans in which a repeating event-triggered fault fires only once or twice. */
function fewerRepeats(plan: RunPlan): RunPlan[] {
  const { faults = [] } = plan;
  return faults.flatMap(({ when, times = 1 }, i) => {
    if (when === undefined || times <= 1) return [];
    const once = edit(plan, (draft) => delete draft.faults![i]!.times);
    return times > 2 ? [once, edit(once, (draft) => (draft.faults![i]!.times = 2))] : [once];
  });
}

/**
 * Returns plans with all start times scaled down, since shorter runs are faster. Each factor is tried both with and
 * without scaling the fault durations.
 */
export function scaledDownTimes(plan: RunPlan): RunPlan[] {
  const { script = [], faults = [] } = plan;
  const part = (us: Micros | undefined, of: number): Micros => rounded((us ?? 0) * of, US_PER_MS);
  return [0.1, 0.3, 0.6].flatMap((of) => {
    const earlier = <T extends Timed>(one: T): T => (isTriggered(one) ? one : { ...one, at: part(one.at, of) });
    const shorter = (fault: Fault): Fault =>
      fault.for === undefined || fault.for <= US_PER_MS
        ? fault
        : { ...fault, for: Math.max(part(fault.for, of), US_PER_MS) };
    const next = { ...plan, script: script.map(earlier), faults: faults.map(earlier) };
    const both = { ...next, faults: next.faults.map(shorter) };
    return [both, next].filter((other) => !sameTimes(plan, other));
  });
}

/** Rounds all start times to the same unit. */
function roundTimes(plan: RunPlan): RunPlan[] {
  return UNITS.flatMap((unit) => {
    const round = <T extends Timed>(one: T): T => (isTriggered(one) ? one : { ...one, at: rounded(one.at ?? 0, unit) });
    const { script = [], faults = [] } = plan;
    const next = { ...plan, script: script.map(round), faults: faults.map(round) };
    return sameTimes(plan, next) ? [] : [next];
  });
}

interface Timed {
  readonly at?: Micros;
}

function isTriggered(one: Timed): boolean {
  return 'when' in one && one.when !== undefined;
}

function sameTimes(a: RunPlan, b: RunPlan): boolean {
  const times = ({ script = [], faults = [] }: RunPlan): string =>
    JSON.stringify([script.map(({ at }) => at), faults.map((fault) => [fault.at ?? 0, fault.for])]);
  return times(a) === times(b);
}

function rounded(us: Micros, unit: Micros): Micros {
  return Math.round(us / unit) * unit;
}

/** Returns nearby times with fewer significant digits. */
function rounderTimes(us: Micros): Micros[] {
  const near = UNITS.flatMap((unit) => [rounded(us, unit), Math.ceil(us / unit) * unit, Math.floor(us / unit) * unit]);
  const digits = (time: Micros): number => String(time).replace(/0+$/, '').length;
  return [...new Set(near)].filter((time) => digits(time) < digits(us));
}

function roundOperations(plan: RunPlan): RunPlan[] {
  return (plan.script ?? []).flatMap(({ at }, i) =>
    rounderTimes(at).map((time) => edit(plan, (draft) => (draft.script![i]!.at = time))),
  );
}

function simplerFaults(plan: RunPlan): RunPlan[] {
  return (plan.faults ?? []).flatMap((fault, i) => {
    const set = (fields: object): RunPlan => edit(plan, (draft) => Object.assign(draft.faults![i]!, fields));
    return [
      ...rounderTimes(fault.for ?? 0).flatMap((time) => (time > 0 ? set({ for: time }) : [])),
      ...rounderTimes(fault.at ?? 0).map((at) => set({ at })),
      ...rounderTimes(fault.after ?? 0).map((after) => set({ after: after === 0 ? undefined : after })),
      ...(kindOf(fault).simplify?.(fault, rounderTimes) ?? []).map(set),
    ];
  });
}

export function roundEnd(plan: RunPlan): RunPlan[] {
  return rounderTimes(plan.until)
    .filter((until) => until > plan.until)
    .map((until) => ({ ...plan, until }));
}
