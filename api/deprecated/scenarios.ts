/*
 * Names that `splitbrain/scenarios` had when its inner parts were still exported. Programs that use them go on working; our own rooms
 * import such parts from their files.
 */

export {
  /** @deprecated A `ScenarioRun` has them in `added`. */
  addedBy,
} from '../../scenarios/run/added.js';
export {
  /** @deprecated `splitbrain cap` prints it. */
  percentAnswered,
} from '../../scenarios/experiments/cap/availability.js';
export {
  /** @deprecated `measureCap` keeps to it. */
  BOUND,
  /** @deprecated `measureCap` keeps to it. */
  SETTLING,
} from '../../scenarios/experiments/cap/probe.js';
export {
  /** @deprecated Use `defineScenario`, which checks the whole scenario. */
  fault,
} from '../../scenarios/schema/fault-schema.js';
export {
  /** @deprecated Use `readYamlScenario`, whose errors say where they are. */
  LocatedDocument,
  /** @deprecated Use `readYamlScenario`, whose errors say where they are. */
  type Place,
} from '../../scenarios/schema/located-document.js';
export {
  /** @deprecated The errors of splitbrain name what is nearest. */
  nearest,
} from '../../scenarios/schema/nearest.js';
export {
  /** @deprecated `splitbrain run --json` has them in `notes`. */
  notesOf,
  /** @deprecated `splitbrain run --json` has it in `notes`. */
  whyNeverStruck,
} from '../../scenarios/run/notes.js';
export {
  /** @deprecated Use `defineScenario`, which checks the whole scenario. */
  parseWith,
  /** @deprecated Use `JSON.stringify`. */
  excerpt,
} from '../../scenarios/schema/problems.js';
export {
  /** @deprecated Use `readRepro` and `makeRepro` of `splitbrain/fuzz`. */
  REPRO_FORMAT,
  /** @deprecated Use `readRepro` and `makeRepro` of `splitbrain/fuzz`. */
  REPRO_VERSION,
  /** @deprecated Use `readRepro` of `splitbrain/fuzz`, or the JSON Schema `docs/schema/repro.schema.json`. */
  reproSchema,
} from '../../scenarios/schema/repro-schema.js';
export {
  /** @deprecated A `TraceHeader` has them in `clients`. */
  clientsOf,
} from '../../scenarios/run/run.js';
export {
  /** @deprecated Use `defineScenario`. */
  makeScenario,
  /** @deprecated Use `modelNamed` of `splitbrain/checkers` with the scenario's `check.model`. */
  modelOf,
} from '../../scenarios/schema/scenario.js';
export {
  /** @deprecated Use `defineScenario`, or the JSON Schema `docs/schema/scenario.schema.json`. */
  scenarioSchema,
} from '../../scenarios/schema/schema.js';
export {
  /** @deprecated `withSettings` takes values as texts. */
  scalar,
} from '../../scenarios/schema/settings.js';
export {
  /** @deprecated Use `summaryOf`. */
  quantile,
  /** @deprecated Use `summaryOf`. */
  summarize,
} from '../../scenarios/run/summary.js';
export {
  /** @deprecated Use `fuzzSeed` of `splitbrain/fuzz`. */
  drawSwarm,
  /** @deprecated Use `fuzzSeed` of `splitbrain/fuzz`. */
  type Swarm,
} from '../../scenarios/swarm/swarm.js';
export {
  /** @deprecated A `ScenarioFileError` says where it is. */
  placeOfName,
} from '../../scenarios/schema/yaml.js';
