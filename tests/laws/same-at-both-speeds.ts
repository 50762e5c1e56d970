import { Simulation, type RunResult, type SimulationConfig } from '../../engine/index.js';
import { describeEvent, shown } from './describe.js';

/**
 * Asserts that the execution mode does not affect a run: both modes must give the same events, history, marks,
 * violations and final states. Tracing and per-event digests must not affect the run either, which is checked with
 * the first seed.
 * @throws Error that names the seed and the first differing event
 */
export function assertSameAtBothSpeeds(config: SimulationConfig, seeds: readonly string[]): void {
  for (const seed of seeds) {
    const direct = new Simulation({ ...config, seed, executionMode: 'direct', compare: true }).run();
    const recorded = new Simulation({ ...config, seed, executionMode: 'recorded', compare: true }).run();
    assertSameRun(direct, recorded, `seed ${seed}: direct and recorded`);
    if (seed !== seeds[0]) continue;
    const { trace: _, ...unwatched } = config;
    const bare = new Simulation({ ...unwatched, seed, executionMode: 'direct' }).run();
    if (bare.digest !== direct.digest) {
      throw new Error(`seed ${seed}: tracing changes the run: digest ${bare.digest} without, ${direct.digest} with`);
    }
    const states = new Simulation({ ...config, seed, executionMode: 'recorded', trace: 'states' }).run();
    if (states.digest !== direct.digest) {
      throw new Error(
        `seed ${seed}: recording states changes the run: ${direct.digest} without, ${states.digest} with`,
      );
    }
  }
}

/** Compares two runs made with `compare: true`. */
export function assertSameRun(one: RunResult, other: RunResult, what: string): void {
  const differs = one.trace!.firstDifference(other.trace!);
  if (differs !== null) {
    const event = (run: RunResult): string =>
      differs <= run.trace!.length ? describeEvent(run.trace!.event(differs)) : 'nothing (the run has ended)';
    throw new Error(`${what} differ at event ${differs}: ${event(one)}, against ${event(other)}`);
  }
  // All events match, so the difference must be in the final states, which only the last digest covers.
  if (one.digest !== other.digest)
    throw new Error(`${what} differ in the final states: ${one.digest}, ${other.digest}`);
  for (const part of ['ending', 'history', 'marks', 'violations', 'virtualTime', 'statistics'] as const) {
    if (shown(one[part]) !== shown(other[part])) {
      throw new Error(
        `${what} have the same digest, but their ${part} differ: ${shown(one[part])}, ${shown(other[part])}`,
      );
    }
  }
  const [left, right] = [linesOf(one), linesOf(other)];
  const at = left.findIndex((line, i) => line !== right[i]);
  if (at >= 0) throw new Error(`${what} have the same digest, but event ${at + 1} differs: ${left[at]}, ${right[at]}`);
}

/** A run is often compared with several others. */
const knownLines = new WeakMap<RunResult, string[]>();

function linesOf(run: RunResult): string[] {
  if (!knownLines.has(run)) knownLines.set(run, Array.from(run.trace!.events(), describeEvent));
  return knownLines.get(run)!;
}
