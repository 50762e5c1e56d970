import { nearestName } from '../checkers/values.js';
import { UsageError } from '../engine/index.js';
import type { Experiment } from '../harness/experiment/experiment.js';
import { definitions } from './generated/catalogue.js';
import { similarNames } from '../harness/nearest.js';
import { withBuiltInProtocols } from '../harness/built-in-protocols.js';
import { defineScenario, type Scenario } from '../harness/schema/scenario.js';
import { FRONT_PARTS, genericName } from './shared/front-parts.js';
import { genericScenario } from './shared/generic-scenarios.js';

/**
 * All built-in scenarios and experiments. Validating every scenario would take as long as a few hundred runs, so each
 * one is built on first access.
 */
export const catalogue: readonly (Scenario | Experiment)[] = lazyMap(definitions, (definition) =>
  'run' in definition ? definition : withBuiltInProtocols(defineScenario(definition)),
);

/** Returns the entries of {@link catalogue} whose definitions match, without building the others. */
export function catalogueWhere(
  matches: (definition: (typeof definitions)[number]) => boolean,
): (Scenario | Experiment)[] {
  return definitions.flatMap((definition, index) => (matches(definition) ? [catalogue[index]!] : []));
}

function lazyMap<From, To>(from: readonly From[], make: (item: From) => To): readonly To[] {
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

/**
 * Returns the built-in scenario or experiment with this name. The result's `kind` says which of the two it is. A
 * name such as `raft/generic` gives the protocol's scenario for `splitbrain zoo --generic`, which is not in
 * {@link catalogue}.
 *
 * @throws UsageError if the name is unknown. The hint suggests the closest name.
 */
export function scenarioNamed(name: string): Scenario | Experiment {
  const found = catalogue[definitions.findIndex((definition) => definition.name === name)];
  if (found !== undefined) return found;
  const [protocol = ''] = name.split('/');
  const behind = FRONT_PARTS.find((front) => name === genericName(protocol, front));
  const generic = name === genericName(protocol, behind) ? genericScenario(protocol, behind) : null;
  if (generic !== null) return generic;
  const names = definitions.map((definition) => definition.name);
  throw new UsageError('unknown-scenario', `unknown scenario ${JSON.stringify(name)}`, hintFor(name, names));
}

function hintFor(name: string, names: readonly string[]): string {
  const folders = new Set(names.map((known) => known.slice(0, known.indexOf('/'))));
  if (folders.has(name)) return `\`splitbrain list ${name}\` shows its scenarios`;
  const folder = name.includes('/') ? undefined : nearestName(name, folders);
  if (folder !== undefined) return `did you mean ${folder}?`;
  return similarNames(name, names) ?? '`splitbrain list` shows the protocols and their scenarios';
}
