import * as checkers from '../../checkers/index.js';
import * as engine from '../../engine/index.js';
import { UsageError } from '../../engine/index.js';
import * as diagnosis from '../../analysis/diagnosis/index.js';
import * as search from '../../analysis/search/index.js';
import { protocolModules } from '../../protocols/built-in.js';
import * as harness from '../../harness/index.js';
import * as scenarios from '../../scenarios/index.js';
import * as exercises from '../../teaching/exercises/index.js';
import { ModuleInstance, type Exported, type OwnModule } from '../../harness/instances/module-instance.js';
import { ANSWER_EXPORT, withOwnInstances } from '../../teaching/exercises/own-instances.js';
import { isProtocol } from '../../harness/schema/is-protocol.js';
import type { Evaluation } from '../../harness/instances/reloaded-protocols.js';
import type { ProtocolFinder } from '../../harness/schema/yaml.js';

/** The splitbrain modules that user code can import in the browser. */
const OURS: Readonly<Record<string, unknown>> = {
  splitbrain: engine,
  'splitbrain/checkers': checkers,
  'splitbrain/scenarios': { ...harness, ...scenarios },
  'splitbrain/fuzz': { ...diagnosis, ...search },
  'splitbrain/exercises': exercises,
  ...protocolModules,
};

/** Returns one of the modules that are not bundled with a user's code. */
export function ourModule(name: string): unknown {
  if (name in OURS) return OURS[name];
  throw new UsageError('import', `cannot import ${name} in the browser; only splitbrain modules are available`);
}

const exportsOf = (modules: readonly OwnModule[]): Exported => new ModuleInstance(modules, ourModule).load();

/** Evaluates some files again. Each file is a list of modules: itself, followed by its imports. */
export function evaluateFiles(files: readonly (readonly OwnModule[])[]): Evaluation {
  return { exported: files.flatMap((modules) => Object.values(exportsOf(modules))), nodeProperties: {} };
}

/** The path by which a YAML scenario names a user's protocol or model, and the modules of that file. */
type ProtocolFile = readonly [path: string, modules: readonly OwnModule[]];

/** Returns a function that finds the protocols of a YAML scenario, by their path or their built-in name. */
function protocolsIn(files: readonly ProtocolFile[]): ProtocolFinder {
  const exported = new Map(files.map(([path, modules]) => [path, exportsOf(modules)]));
  const codeFiles = (path: string): Exported => exported.get(path) ?? {};
  const find = (name: string): engine.AnyProtocol =>
    Object.values(codeFiles(name)).find(isProtocol) ?? harness.protocolNamed(name);
  return Object.assign(find, { codeFiles });
}

/** Returns the scenario that the first module exports. */
export function scenarioIn(modules: readonly OwnModule[]): harness.Scenario | undefined {
  const exported = exportsOf(modules);
  const scenario = Object.values(exported).find(
    (one): one is harness.Scenario => (one as { readonly kind?: unknown } | null)?.kind === 'scenario',
  );
  const answer = modules[0]![1][String(exported[ANSWER_EXPORT])];
  if (scenario === undefined || answer === undefined) return scenario;
  return { ...scenario, protocol: withOwnInstances(scenario.protocol, modules, ourModule, answer) };
}

/** The functions that the script of a user's scenario calls. See `PageRecord.own`. */
export interface OwnCodeLoaders {
  ownCode(modules: readonly OwnModule[], file: string): void;
  ownText(yaml: string, file: string, protocols: readonly ProtocolFile[]): void;
  /** Registers the file of a protocol that a setting names. */
  ownFork(modules: readonly OwnModule[], file: string): void;
}

interface OwnCodeRegistry {
  register(scenario: harness.Scenario, evaluate: () => Evaluation): void;
  registerFork(file: string, evaluate: () => Evaluation): void;
}

export function ownCodeLoaders(engineOf: () => OwnCodeRegistry): OwnCodeLoaders {
  return {
    ownCode(modules, file) {
      const scenario = scenarioIn(modules);
      if (scenario !== undefined) engineOf().register({ ...scenario, file }, () => evaluateFiles([modules]));
    },
    ownText(yaml, file, protocols) {
      const files = protocols.map(([, modules]) => modules);
      engineOf().register(harness.readYamlScenario(yaml, file, protocolsIn(protocols)), () => evaluateFiles(files));
    },
    ownFork: (modules, file) => engineOf().registerFork(file, () => evaluateFiles([modules])),
  };
}
