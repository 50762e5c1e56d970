import { runScenario, withSettings, type Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

export type Settings = Readonly<Record<string, unknown>>;

/** Returns the settings that change the options of one part. */
export function optionsOf(part: string, options: Settings): Settings {
  return Object.fromEntries(Object.entries(options).map(([key, value]) => [`parts.${part}.options.${key}`, value]));
}

/** Returns a catalogue scenario with the given `--set` values. */
export function variant(name: string, settings: Settings = {}): Scenario {
  const asText = Object.entries(settings).map(([key, value]) => [
    key,
    typeof value === 'string' ? value : JSON.stringify(value),
  ]);
  return withSettings(scenarioNamed(name) as Scenario, Object.fromEntries(asText));
}

/** Runs a variant of a composed scenario at seed 1, and gives access to its marks and to the totals of its parts. */
export function runVariant(name: string, settings: Settings = {}) {
  const run = runScenario(variant(name, settings), { seed: '1' });
  const part = (wanted: string) => run.result.parts!.find((one) => one.name === wanted)!;
  return { ...run, part, marks: Object.fromEntries(run.result.marks) };
}
