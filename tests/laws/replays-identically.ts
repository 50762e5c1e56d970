import { choiceKey, Simulation, type ChoiceLog, type RunResult, type SimulationConfig } from '../../engine/index.js';
import { assertSameRun } from './same-at-both-speeds.js';

/**
 * Asserts that the recorded choices determine the run. A strict replay must reproduce it, and so must a replay by key
 * in which all other choices take their defaults. This shows that keys are unique and that there is no other source of
 * randomness.
 * @throws Error, or the engine's `ReplayMismatch`
 */
export function assertReplaysIdentically(config: SimulationConfig): void {
  const once = recordChoices(config);
  const again = recordChoices(config);
  assertSameRun(once, again, 'two runs of one configuration');
  const choices = once.choices!;
  const strict = new Simulation({ ...config, seed: 'another', compare: true, choices: { replay: choices } }).run();
  assertSameRun(once, strict, 'a run and its strict replay');
  const overrides = choicesByKey(choices);
  if (overrides.size !== choices.values.length) {
    throw new Error(
      `${choices.values.length} choices have only ${overrides.size} keys: ${repeatedKey(choices)} is drawn twice`,
    );
  }
  const byKey = new Simulation({
    ...config,
    seed: 'yet another',
    compare: true,
    choices: { overrides, missing: 'default' },
  }).run();
  assertSameRun(once, byKey, 'a run and its replay by key');
  if (byKey.unusedOverrides.length > 0) throw new Error(`unused overrides: ${byKey.unusedOverrides.join(', ')}`);
}

export function recordChoices(config: SimulationConfig): RunResult {
  return new Simulation({ ...config, compare: true, choices: { ...config.choices, record: true } }).run();
}

/** Returns every choice in a log by its key. */
export function choicesByKey(log: ChoiceLog): Map<string, number> {
  return new Map(keysInOrder(log).map((key, i) => [key, log.values[i]!]));
}

/** Returns the keys of a log's choices, in the order in which they were drawn. */
export function keysInOrder(log: ChoiceLog): string[] {
  const counts = new Map<string, number>();
  return log.which.map((which) => {
    const stream = log.streams[which]!;
    const count = (counts.get(stream) ?? 0) + 1;
    counts.set(stream, count);
    return choiceKey(stream, '', count);
  });
}

function repeatedKey(log: ChoiceLog): string {
  const seen = new Set<string>();
  return log.streams.find((name) => seen.size === seen.add(name).size) ?? '?';
}
