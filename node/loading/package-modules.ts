import { protocols } from '../../scenarios/index.js';

const dist = new URL('../', import.meta.url);

/** By the names that people import: the modules of this very copy of the package. */
export const packageModules: Readonly<Record<string, URL>> = {
  'splitbrain/engine': new URL('api/engine.js', dist),
  'splitbrain/checkers': new URL('api/checkers.js', dist),
  'splitbrain/scenarios': new URL('api/scenarios.js', dist),
  'splitbrain/fuzz': new URL('api/fuzz.js', dist),
  'splitbrain/exercises': new URL('api/exercises.js', dist),
  'splitbrain/records': new URL('api/records.js', dist),
  ...Object.fromEntries(
    protocols.map(({ name }) => [`splitbrain/protocols/${name}`, new URL(`protocols/${name}/protocol.js`, dist)]),
  ),
  splitbrain: new URL('api/engine.js', dist),
};
