import * as checkers from '../../checkers/index.js';
import * as engine from '../../engine/index.js';
import { UsageError } from '../../engine/index.js';
import * as fuzz from '../../search/index.js';
import { protocolModules } from '../../scenarios/generated/protocols.js';
import * as scenarios from '../../scenarios/index.js';

/** The modules that user code can import by package name. */
const OURS: Readonly<Record<string, unknown>> = {
  splitbrain: engine,
  'splitbrain/engine': engine,
  'splitbrain/checkers': checkers,
  'splitbrain/scenarios': scenarios,
  'splitbrain/fuzz': fuzz,
  ...protocolModules,
};

type Exported = Record<string, unknown>;

/** A user's source file as a function, plus the indexes of the modules it imports. Module 0 defines the scenario. */
export type OwnModule = readonly [
  (exports: Exported, module: { readonly exports: Exported }, require: (asked: string) => unknown) => void,
  Readonly<Record<string, number>>,
];

/** Evaluates a user's modules, each at most once, and returns the exports of the first. */
export function exportsOf(modules: readonly OwnModule[]): Exported {
  const loaded = new Map<number, Exported>();
  const load = (place: number): Exported => {
    const known = loaded.get(place);
    if (known !== undefined) return known;
    const exported: Exported = {};
    // Register the module before running it, to support circular imports.
    loaded.set(place, exported);
    const [run, places] = modules[place]!;
    run(exported, { exports: exported }, (asked) => {
      const place = places[asked];
      if (place !== undefined) return load(place);
      if (asked in OURS) return OURS[asked];
      throw new UsageError('import', `cannot import ${asked} in the browser; only splitbrain's own modules are available`);
    });
    return exported;
  };
  return load(0);
}

/** Returns the scenario exported by the first module. */
export function scenarioIn(modules: readonly OwnModule[]): scenarios.Scenario | undefined {
  return Object.values(exportsOf(modules)).find(
    (one): one is scenarios.Scenario => (one as { readonly kind?: unknown } | null)?.kind === 'scenario',
  );
}
