import type { Fault, Micros, ScriptedOperation } from '../../engine/index.js';
import { US_PER_MS } from '../../engine/time.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Search } from './search.js';
import type { TimedChoices, TimedStream } from './timed-choices.js';

/** A stretch of time that is cut out of a run: all that comes after it comes so much sooner. */
interface Cut {
  readonly from: Micros;
  readonly length: Micros;
}

/** The usual intervals of heartbeats divide it, so that each comes at the same place among the faults as before. */
const BEAT: Micros = 300 * US_PER_MS;
/** So long a system is left alone after something has happened, to take it in. */
const SETTLING: readonly Micros[] = [BEAT, 2 * BEAT, 4 * BEAT];
const TRIED_MAX = 8;

/** Cuts the seconds in which nothing happens out of a run whose choices are named. A run costs what it lasts, to make and to read. */
export async function withoutIdleTimes(search: Search): Promise<void> {
  for (let { plan, others } = search.best; plan !== undefined && others === 'dull'; { plan, others } = search.best) {
    const [longer, cuts] = [plan, idleTimes(plan).slice(0, TRIED_MAX)];
    if (cuts.length === 0) return;
    const choices = await search.choices();
    const shorter = cuts.map((cut) => ({
      ...search.withChoices(choicesWithout(choices, cut)),
      plan: planWithout(longer, cut),
    }));
    if ((await search.take(shorter)) < 0) return;
  }
}

/** The beginning, and each time at which a fault begins or ends or an operation is asked; in rising order. */
export function timesOf({ script = [], faults = [] }: RunPlan): Micros[] {
  return [
    0,
    ...script.map(({ at }) => at),
    ...faults.flatMap(({ when, at = 0, for: lasts = 0 }) => (when === undefined ? [at, at + lasts] : [])),
  ].sort((a, b) => a - b);
}

/** Stretches between two of these times; the longest first. */
export function idleTimes(plan: RunPlan): Cut[] {
  const times = timesOf(plan);
  const cuts = times.slice(1).flatMap((next, i) =>
    SETTLING.map((settling) => {
      const from = times[i]! + settling;
      return { from, length: Math.floor((next - from) / BEAT) * BEAT };
    }),
  );
  return cuts.filter(({ length }) => length > 0).sort((a, b) => b.length - a.length);
}

export function planWithout(plan: RunPlan, cut: Cut): RunPlan {
  const { script = [], faults = [] } = plan;
  const operation = (one: ScriptedOperation): ScriptedOperation => ({ ...one, at: timeWithout(one.at, cut) });
  const fault = (one: Fault): Fault => {
    const { when, at = 0, for: lasts } = one;
    if (when?.from !== undefined) return { ...one, when: { ...when, from: timeWithout(when.from, cut) } };
    if (when !== undefined) return one;
    const begin = timeWithout(at, cut);
    return { ...one, at: begin, ...(lasts !== undefined && { for: timeWithout(at + lasts, cut) - begin }) };
  };
  return { ...plan, script: script.map(operation), faults: faults.map(fault), until: timeWithout(plan.until, cut) };
}

function choicesWithout(choices: TimedChoices, cut: Cut): TimedChoices {
  const stays = (time: Micros): boolean => time < cut.from || time >= cut.from + cut.length;
  const stream = ({ dull, times, values }: TimedStream): TimedStream => ({
    dull,
    times: times.filter(stays).map((time) => timeWithout(time, cut)),
    values: values.filter((_, i) => stays(times[i]!)),
  });
  const streams = Object.entries(choices).map(([name, one]) => [name, stream(one)] as const);
  return Object.fromEntries(streams.filter(([, { times }]) => times.length > 0));
}

function timeWithout(time: Micros, { from, length }: Cut): Micros {
  return time <= from ? time : Math.max(from, time - length);
}
