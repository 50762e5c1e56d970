import type { Repro } from '../repro/repro.js';
import type { Outcome } from '../shrink/outcome.js';
import { peaceOf, withPeace } from '../shrink/recovery-period.js';
import type { ShrinkHost } from '../shrink/workers.js';

/**
 * Of so many runs that are the same up to an event, and after it go on with chance afresh, how many fail for the same cause, and not much
 * later: in the end, many a system fails.
 */
export interface FailingShare {
  readonly event: number;
  readonly failed: number;
  readonly runs: number;
}

/** The event before which a failure was unlikely and after which it was likely. */
export interface TurningPoint {
  readonly before: FailingShare;
  readonly after: FailingShare;
  /** Over the whole run, in the order of events. */
  readonly curve: readonly FailingShare[];
}

const RUNS = 60;
const POINTS = 12;
const LATER_MAX = 1.2;

/**
 * Finds the turning point: shares at evenly spaced events, then halves the stretch in which the share rises most.
 *
 * @param events of the run until it failed
 * @returns null where no event changes much, as in a run that nothing but its plan decides
 */
export async function turningPoint(
  repro: Repro,
  failure: Outcome,
  events: number,
  host: ShrinkHost,
): Promise<TurningPoint | null> {
  // Where chance goes on afresh before its peace, it needs no other turn there.
  const peace = await eventsBeforePeace(repro, host);
  const shares = new Map<number, FailingShare>();
  const shareAt = async (event: number): Promise<FailingShare> => {
    const known =
      shares.get(event) ??
      (await failingShare(event < peace ? withPeace(repro, undefined) : repro, failure, event, host));
    shares.set(event, known);
    return known;
  };
  const places = new Set(Array.from({ length: POINTS + 1 }, (_, i) => Math.max(1, Math.round((i * events) / POINTS))));
  const curve: FailingShare[] = [];
  for (const event of places) {
    if (host.stopped()) return null;
    curve.push(await shareAt(event));
  }
  let [before, after] = steepest(curve);
  while (after.event - before.event > 1 && !host.stopped()) {
    const middle = await shareAt(Math.floor((before.event + after.event) / 2));
    if (rise(before, middle) > rise(middle, after)) after = middle;
    else before = middle;
  }
  return rise(before, after) < LEAST_RISE ? null : { before, after, curve };
}

async function eventsBeforePeace(repro: Repro, host: ShrinkHost): Promise<number> {
  const until = peaceOf(repro);
  if (until === undefined || repro.plan === undefined) return 0;
  const [outcome] = await host.run([{ ...repro, plan: { ...repro.plan, until } }]);
  return outcome!.events;
}

/** Less than this may be chance: the error of a share of 60 runs is up to 0.13 at 95 %. */
const LEAST_RISE = 0.25;

function rise(a: FailingShare, b: FailingShare): number {
  return b.failed / b.runs - a.failed / a.runs;
}

function steepest(curve: readonly FailingShare[]): [FailingShare, FailingShare] {
  let best: [FailingShare, FailingShare] = [curve[0]!, curve.at(-1)!];
  let most = -1;
  curve.slice(1).forEach((after, i) => {
    const found = rise(curve[i]!, after);
    if (found > most) [most, best] = [found, [curve[i]!, after]];
  });
  return best;
}

async function failingShare(repro: Repro, failure: Outcome, event: number, host: ShrinkHost): Promise<FailingShare> {
  // What fails later does not count. Where something is missing at the end, the run has to come to its end.
  const plan = repro.plan &&
    !failure.isMissing && { plan: { ...repro.plan, until: Math.ceil(failure.at * LATER_MAX) + 1 } };
  const runs = Array.from({ length: RUNS }, (_, i): Repro => {
    const afresh = { do: 'reseed', seed: `afresh ${i}`, afterEvent: event } as const;
    return { ...repro, ...plan, interventions: [...(repro.interventions ?? []), afresh] };
  });
  const outcomes = await host.run(runs);
  const failed = outcomes.filter(({ cause, at }) => cause === failure.cause && at <= failure.at * LATER_MAX);
  return { event, failed: failed.length, runs: RUNS };
}

/** Wilson's interval of a share, at 95 %. */
export function intervalOf({ failed, runs }: FailingShare): readonly [number, number] {
  const z2 = 1.96 * 1.96;
  const share = failed / runs;
  const middle = share + z2 / (2 * runs);
  const spread = 1.96 * Math.sqrt((share * (1 - share)) / runs + z2 / (4 * runs * runs));
  const scale = 1 + z2 / runs;
  return [Math.max(0, (middle - spread) / scale), Math.min(1, (middle + spread) / scale)];
}
