import { applyChanges, type Change, type Plain, type TraceLog } from '../../engine/index.js';
import { changesBetween, formatPath, valueAt } from '../../engine/trace/changes.js';
import type { RunOptions, Scenario } from '../../scenarios/index.js';
import type { Repro } from '../repro/repro.js';
import { runRepro } from '../repro/run-repro.js';
import { outcomeOf } from '../shrink/outcome.js';
import { contentInWords, markInWords, stepInWords, WITH_STATES, type PlacedEvent } from './narrator.js';
import { TELLS_NOTHING, valueInWords } from './words.js';

/** The step in which a planted bug did its harm. */
export interface Mistake {
  /** What the bug changes, in the words of its protocol. */
  readonly summary: string;
  readonly step: PlacedEvent;
  /** What the step does only with the bug. */
  readonly withBug: readonly string[];
  /** What it does only without. */
  readonly withoutBug: readonly string[];
}

const DIFFERENCES_MAX = 3;
const SHORT = 30;

/**
 * Finds the last step that needs the planted bug: if the bug is mended after this step, the run still fails; if it is mended just before, it
 * does not. A bug acts in many steps, most of them harmless, so the first one that differs would seldom be the right one.
 *
 * @param scenario with the repro's plan
 * @returns null for a run without a planted bug, and for one that fails without it, too
 */
export function mistakeOf(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'> = {}): Mistake | null {
  const { bug } = repro;
  const protocol = [scenario.protocol, ...Object.values(scenario.versions)].find(({ bugs }) =>
    Object.hasOwn(bugs, bug ?? ''),
  );
  if (bug === undefined || protocol === undefined) return null;
  const traceOf = (bugUntil: number): TraceLog =>
    runRepro(scenario, repro, { ...options, bugUntil, ...WITH_STATES }).result.trace!;
  const { cause, events } = outcomeOf(runRepro(scenario, repro, options));
  const fails = (bugUntil: number): boolean =>
    outcomeOf(runRepro(scenario, repro, { ...options, bugUntil })).cause === cause;
  if (cause === null || fails(0)) return null;
  let [passing, failing] = [0, events];
  while (failing - passing > 1) {
    const middle = (passing + failing) >> 1;
    if (fails(middle)) failing = middle;
    else passing = middle;
  }
  const [wrong, right] = [traceOf(failing), traceOf(passing)];
  const step = stepInWords(wrong, failing);
  return step && { summary: protocol.bugs[bug]!.summary, step, ...differences(wrong, right, failing) };
}

/** Two runs are the same up to a step: what it does in one of them alone. */
function differences(wrong: TraceLog, right: TraceLog, step: number): Pick<Mistake, 'withBug' | 'withoutBug'> {
  const [a, b] = [stateAfter(wrong, step), stateAfter(right, step)];
  const places = differingPlaces(a, b);
  const [wrongDeeds, rightDeeds] = [deeds(wrong, step), deeds(right, step)];
  const only = (all: readonly string[], others: readonly string[], state: Plain): string[] => {
    const own = all.filter((deed) => !others.includes(deed));
    return [...own, ...places.map((place) => placeInWords(state, place))].slice(0, DIFFERENCES_MAX);
  };
  return { withBug: only(wrongDeeds, rightDeeds, a), withoutBug: only(rightDeeds, wrongDeeds, b) };
}

/** A short value is told whole (`votedFor is 4 n2`), of a long one the parts that differ. Times are told only if nothing else differs. */
function differingPlaces(a: Plain, b: Plain): Change['path'][] {
  const isShort = (place: Change['path']): boolean => {
    const [one, other] = [a, b].map((state) => valueInWords(valueAt(state, place))) as [string, string];
    return one !== other && Math.max(one.length, other.length) <= SHORT;
  };
  const paths = changesBetween(a, b).map(({ path }) => path);
  const telling = paths.filter((path) => !path.some((part) => TELLS_NOTHING.test(String(part))));
  const places = (telling.length > 0 ? telling : paths).map(
    (path) =>
      path
        .map((_, i) => path.slice(0, i + 1))
        .slice(1)
        .find(isShort) ?? path,
  );
  return [...new Map(places.map((place) => [formatPath(place), place])).values()];
}

/** What a step marked, whether it stopped its node, and its messages with their receivers. */
function deeds(trace: TraceLog, step: number): string[] {
  const own = [...trace.events(['mark', 'send', 'halt'])].filter(({ cause }) => cause === step);
  const receivers = new Map<string, string[]>();
  for (const { kind, name = '', body, peer } of own) {
    const says = contentInWords(name, body);
    if (kind === 'send') receivers.set(says, [...(receivers.get(says) ?? []), peer!]);
  }
  return [
    ...own.filter(({ kind }) => kind === 'mark').map(markInWords),
    ...own.filter(({ kind }) => kind === 'halt').map(({ why }) => `stops: ${why}`),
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

function placeInWords(state: Plain, place: Change['path']): string {
  const value = valueAt(state, place);
  const name = formatPath(place.slice(1));
  return value === undefined || value === null ? `has no ${name}` : `${name} is ${valueInWords(value)}`;
}
