import * as checkers from '../../checkers/index.js';
import * as engine from '../../engine/index.js';
import { UsageError } from '../../engine/index.js';
import * as diagnosis from '../../diagnosis/index.js';
import * as search from '../../search/index.js';
import { protocolModules } from '../../protocols/built-in.js';
import * as harness from '../../harness/index.js';
import * as scenarios from '../../scenarios/index.js';
import * as exercises from '../../teaching/exercises/index.js';
import { isProtocol } from '../../harness/schema/is-protocol.js';

/** The splitbrain modules that user code can import in the browser. */
const OURS: Readonly<Record<string, unknown>> = {
  splitbrain: engine,
  'splitbrain/engine': engine,
  'splitbrain/checkers': checkers,
  'splitbrain/scenarios': { ...harness, ...scenarios },
  'splitbrain/fuzz': { ...diagnosis, ...search },
  'splitbrain/exercises': exercises,
  ...protocolModules,
};

type Exported = Record<string, unknown>;

/**
 * A user's file, compiled to a CommonJS function and paired with a map from each of its imports to a module index.
 * Module 0 is the scenario file.
 */
export type OwnModule = readonly [
  (exports: Exported, module: { readonly exports: Exported }, require: (asked: string) => unknown) => void,
  Readonly<Record<string, number>>,
];

/** Loads a user's modules, each at most once, and returns the exports of the first. */
export function exportsOf(modules: readonly OwnModule[]): Exported {
  const loaded = new Map<number, Exported>();
  const load = (place: number): Exported => {
    const known = loaded.get(place);
    if (known !== undefined) return known;
    const exported: Exported = {};
    // Register the exports before running the module, to support circular imports.
    loaded.set(place, exported);
    const [run, places] = modules[place]!;
    run(exported, { exports: exported }, (asked) => {
      const place = places[asked];
      if (place !== undefined) return load(place);
      if (asked in OURS) return OURS[asked];
      throw new UsageError('import', `cannot import ${asked} in the browser; only splitbrain modules are available`);
    });
    return exported;
  };
  return load(0);
}

/** The path by which a YAML scenario names a user's protocol, and the modules of that file. */
export type ProtocolFile = readonly [path: string, modules: readonly OwnModule[]];

/** Returns a function that finds the protocols of a YAML scenario, by their path or their built-in name. */
export function protocolsIn(files: readonly ProtocolFile[]): (name: string) => engine.AnyProtocol {
  const own = new Map(files.map(([path, modules]) => [path, Object.values(exportsOf(modules)).find(isProtocol)]));
  return (name) => own.get(name) ?? harness.protocolNamed(name);
}

/** Returns the scenario that the first module exports. */
export function scenarioIn(modules: readonly OwnModule[]): harness.Scenario | undefined {
  return Object.values(exportsOf(modules)).find(
    (one): one is harness.Scenario => (one as { readonly kind?: unknown } | null)?.kind === 'scenario',
  );
}
