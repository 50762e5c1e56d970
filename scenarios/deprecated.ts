/*
 * Names that `splitbrain/scenarios` had when its inner parts were still exported. Programs that use them go on working; our own rooms
 * import such parts from their files.
 */

export {
  /** @deprecated A `ScenarioRun` has them in `added`. */
  addedBy,
} from './run/added.js';
export {
  /** @deprecated `splitbrain cap` prints it. */
  percentAnswered,
} from './experiments/cap/availability.js';
export {
  /** @deprecated `measureCap` keeps to it. */
  BOUND,
  /** @deprecated `measureCap` keeps to it. */
  SETTLING,
} from './experiments/cap/probe.js';
export {
  /** @deprecated Use `defineScenario`, which checks the whole scenario. */
  fault,
} from './schema/fault-schema.js';
export {
  /** @deprecated Use `readYamlScenario`, whose errors say where they are. */
  LocatedDocument,
  /** @deprecated Use `readYamlScenario`, whose errors say where they are. */
  type Place,
} from './schema/located-document.js';
export {
  /** @deprecated The errors of splitbrain name what is nearest. */
  nearest,
} from './schema/nearest.js';
export {
  /** @deprecated `splitbrain run --json` has them in `notes`. */
  notesOf,
  /** @deprecated `splitbrain run --json` has it in `notes`. */
  whyNeverStruck,
} from './run/notes.js';
export {
  /** @deprecated Use `defineScenario`, which checks the whole scenario. */
  parseWith,
  /** @deprecated Use `JSON.stringify`. */
  excerpt,
} from './schema/problems.js';
export {
  /** @deprecated Use `readRepro` and `makeRepro` of `splitbrain/fuzz`. */
  REPRO_FORMAT,
  /** @deprecated Use `readRepro` and `makeRepro` of `splitbrain/fuzz`. */
  REPRO_VERSION,
  /** @deprecated Use `readRepro` of `splitbrain/fuzz`, or the JSON Schema `docs/schema/repro.schema.json`. */
  reproSchema,
} from './schema/repro-schema.js';
export {
  /** @deprecated A `TraceHeader` has them in `clients`. */
  clientsOf,
} from './run/run.js';
export {
  /** @deprecated Use `defineScenario`. */
  makeScenario,
  /** @deprecated Use `modelNamed` of `splitbrain/checkers` with the scenario's `check.model`. */
  modelOf,
} from './schema/scenario.js';
export {
  /** @deprecated Use `defineScenario`, or the JSON Schema `docs/schema/scenario.schema.json`. */
  scenarioSchema,
} from './schema/schema.js';
export {
  /** @deprecated `withSettings` takes values as texts. */
  scalar,
} from './schema/settings.js';
export {
  /** @deprecated Use `summaryOf`. */
  quantile,
} from './statistics.js';
export {
  /** @deprecated Use `summaryOf`. */
  summarize,
} from './run/summary.js';
export {
  /** @deprecated Use `fuzzSeed` of `splitbrain/fuzz`. */
  drawSwarm,
  /** @deprecated Use `fuzzSeed` of `splitbrain/fuzz`. */
  type Swarm,
} from './swarm/swarm.js';
export {
  /** @deprecated A `ScenarioFileError` says where it is. */
  placeOfName,
} from './schema/yaml.js';
