import { applyChanges, type Change, type Plain, type TraceLog } from '../../../engine/index.js';
import { changesBetween, formatPath, valueAt } from '../../../engine/trace/changes.js';
import type { RunOptions, Scenario } from '../../../harness/index.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import type { Repro } from '../repro/repro.js';
import { executeRepro } from '../repro/run-repro.js';
import { outcomeOf } from '../shrink/outcome.js';
import { describeAtNode, markInWords } from '../event-in-words.js';
import { contentInWords, stepInWords, WITH_STATES, type PlacedEvent } from './narrator.js';
import { NOISE_FIELD, valueInWords } from './words.js';

/** The step in which a planted bug caused the failure. */
export interface Mistake {
  /** The bug's summary, from the protocol definition. */
  readonly summary: string;
  readonly step: PlacedEvent;
  /** The step's effects that occur only with the bug. */
  readonly withBug: readonly string[];
  /** The step's effects that occur only without the bug. */
  readonly withoutBug: readonly string[];
}

const DIFFERENCES_MAX = 3;
const SHORT = 30;

/**
 * Describes the step in which a planted bug caused the failure.
 *
 * @param scenario the scenario with the repro's plan applied
 * @returns null if the run has no planted bug, or if it also fails without the bug
 */
export function mistakeOf(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'> = {}): Mistake | null {
  const { bug } = repro;
  const protocol = [scenario.protocol, ...Object.values(scenario.versions)].find(({ bugs }) =>
    Object.hasOwn(bugs, bug ?? ''),
  );
  if (bug === undefined || protocol === undefined) return null;
  const traceOf = (bugUntil: number): TraceLog =>
    executeRepro(scenario, repro, { ...options, bugUntil, ...WITH_STATES, ...PURPOSE.comparison }).result.trace!;
  const failing = decisiveBugStep(scenario, repro, options);
  if (failing === null) return null;
  const [wrong, right] = [traceOf(failing), traceOf(failing - 1)];
  const step = stepInWords(wrong, failing);
  return step && { summary: protocol.bugs[bug]!.summary, step, ...differences(wrong, right, failing) };
}

/**
 * Uses binary search to find the last step at which the planted bug is needed for the failure. The run still fails if
 * the bug is disabled right after this step, but not if the bug is disabled right before it. Looking for the first step
 * that behaves differently would rarely find the cause, because a bug affects many steps and is harmless in most of
 * them.
 *
 * @returns null if the run also fails without the bug
 */
export function decisiveBugStep(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'>): number | null {
  const { cause, events } = outcomeOf(executeRepro(scenario, repro, { ...options, ...PURPOSE.comparison }));
  const fails = (bugUntil: number): boolean =>
    outcomeOf(executeRepro(scenario, repro, { ...options, bugUntil, ...PURPOSE.comparison })).cause === cause;
  if (cause === null || fails(0)) return null;
  let [passing, failing] = [0, events];
  while (failing - passing > 1) {
    const middle = (passing + failing) >> 1;
    if (fails(middle)) failing = middle;
    else passing = middle;
  }
  return failing;
}

/** Compares the effects of one step in two runs that are identical up to that step. */
function differences(wrong: TraceLog, right: TraceLog, step: number): Pick<Mistake, 'withBug' | 'withoutBug'> {
  const [a, b] = [stateAfter(wrong, step), stateAfter(right, step)];
  const places = differingPaths(a, b);
  const [wrongEffects, rightEffects] = [effectsOf(wrong, step), effectsOf(right, step)];
  const only = (all: readonly string[], others: readonly string[], state: Plain): string[] => {
    const own = all.filter((effect) => !others.includes(effect));
    return [...own, ...places.map((place) => valueAtInWords(state, place))].slice(0, DIFFERENCES_MAX);
  };
  return { withBug: only(wrongEffects, rightEffects, a), withoutBug: only(rightEffects, wrongEffects, b) };
}

/**
 * Returns the paths at which two states differ. A short value is reported as a whole (`votedFor = 4 n2`); for a long
 * value, only the parts that differ are reported. Timestamps are reported only if nothing else differs.
 */
function differingPaths(a: Plain, b: Plain): Change['path'][] {
  const isShort = (place: Change['path']): boolean => {
    const [one, other] = [a, b].map((state) => valueInWords(valueAt(state, place))) as [string, string];
    return one !== other && Math.max(one.length, other.length) <= SHORT;
  };
  const paths = changesBetween(a, b).map(({ path }) => path);
  const informative = paths.filter((path) => !path.some((part) => NOISE_FIELD.test(String(part))));
  const places = (informative.length > 0 ? informative : paths).map(
    (path) =>
      path
        .map((_, i) => path.slice(0, i + 1))
        .slice(1)
        .find(isShort) ?? path,
  );
  return [...new Map(places.map((place) => [formatPath(place), place])).values()];
}

/** Describes the effects of a step: the marks it recorded, whether it halted its node, and the messages it sent. */
function effectsOf(trace: TraceLog, step: number): string[] {
  const own = [...trace.events(['mark', 'send', 'halt'])].filter(({ cause }) => cause === step);
  const receivers = new Map<string, string[]>();
  for (const { kind, name = '', body, peer } of own) {
    const says = contentInWords(name, body);
    if (kind === 'send') receivers.set(says, [...(receivers.get(says) ?? []), peer!]);
  }
  return [
    ...own.filter(({ kind }) => kind === 'mark').map(markInWords),
    ...own.filter(({ kind }) => kind === 'halt').map(describeAtNode),
    ...Array.from(receivers, ([says, to]) => `sends ${says} to ${to.join(', ')}`),
  ];
}

function stateAfter(trace: TraceLog, step: number): Plain {
  const { node } = trace.event(step);
  let state: Plain;
  for (const event of trace.events(['start', 'deliver', 'timer', 'sync', 'connection'])) {
    if (event.id > step) break;
    if (event.node === node && event.changes !== undefined) state = applyChanges(state, event.changes);
  }
  return state;
}

function valueAtInWords(state: Plain, place: Change['path']): string {
  const value = valueAt(state, place);
  const name = formatPath(place.slice(1));
  return value === undefined || value === null ? `${name} is not set` : `${name} = ${valueInWords(value)}`;
}
