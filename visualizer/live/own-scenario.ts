import * as checkers from '../../checkers/index.js';
import * as engine from '../../engine/index.js';
import { UsageError } from '../../engine/index.js';
import * as fuzz from '../../search/index.js';
import { protocolModules } from '../../scenarios/generated/protocols.js';
import * as scenarios from '../../scenarios/index.js';

/** What code of users imports by the package's name. */
const OURS: Readonly<Record<string, unknown>> = {
  splitbrain: engine,
  'splitbrain/engine': engine,
  'splitbrain/checkers': checkers,
  'splitbrain/scenarios': scenarios,
  'splitbrain/fuzz': fuzz,
  ...protocolModules,
};

type Exported = Record<string, unknown>;

/** A file of a user as a function, and the places of the files that it imports. The first file is the scenario's. */
export type OwnModule = readonly [
  (exports: Exported, module: { readonly exports: Exported }, require: (asked: string) => unknown) => void,
  Readonly<Record<string, number>>,
];

/** Loads files of a user, each once. @returns what the first one exports */
export function exportsOf(modules: readonly OwnModule[]): Exported {
  const loaded = new Map<number, Exported>();
  const load = (place: number): Exported => {
    const known = loaded.get(place);
    if (known !== undefined) return known;
    const exported: Exported = {};
    // Before it runs: files may import one another.
    loaded.set(place, exported);
    const [run, places] = modules[place]!;
    run(exported, { exports: exported }, (asked) => {
      const place = places[asked];
      if (place !== undefined) return load(place);
      if (asked in OURS) return OURS[asked];
      throw new UsageError('import', `there is no ${asked} in a page, only splitbrain and what belongs to it`);
    });
    return exported;
  };
  return load(0);
}

/** The scenario that the first of these files exports. */
export function scenarioIn(modules: readonly OwnModule[]): scenarios.Scenario | undefined {
  return Object.values(exportsOf(modules)).find(
    (one): one is scenarios.Scenario => (one as { readonly kind?: unknown } | null)?.kind === 'scenario',
  );
}
