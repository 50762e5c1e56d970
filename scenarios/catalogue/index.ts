import { UsageError } from '../../engine/index.js';
import type { Experiment } from '../experiments/experiment.js';
import { definitions } from '../generated/catalogue.js';
import { nearest } from '../schema/nearest.js';
import { defineScenario, type Scenario } from '../schema/scenario.js';

/**
 * Everything that `splitbrain run` knows by name. To check and make all scenarios takes as long as some hundred runs, so each is
 * made when it is first read.
 */
export const catalogue: readonly (Scenario | Experiment)[] = madeWhenRead(definitions, (definition) =>
  'run' in definition ? definition : defineScenario(definition),
);

function madeWhenRead<From, To>(from: readonly From[], make: (item: From) => To): readonly To[] {
  const list: To[] = [];
  from.forEach((item, index) => {
    const get = (): To => {
      const value = make(item);
      Object.defineProperty(list, index, { value });
      return value;
    };
    Object.defineProperty(list, index, { get, enumerable: true, configurable: true });
  });
  return list;
}

/** @throws UsageError that suggests the nearest name. */
export function scenarioNamed(name: string): Scenario | Experiment {
  const found = catalogue[definitions.findIndex((definition) => definition.name === name)];
  if (found !== undefined) return found;
  const names = definitions.map((definition) => definition.name);
  throw new UsageError('unknown-scenario', `there is no scenario ${JSON.stringify(name)}`, nearest(name, names));
}
