import type { ChoiceLog, TraceFrame } from '../engine/index.js';
import { addedBy } from '../scenarios/added.js';
import type { Added, RunPlan } from '../scenarios/index.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../scenarios/repro-schema.js';
import type { Repro } from './repro.js';

/** The repro of the run that a trace has recorded, as far as its choices were drawn from its seed. */
export function reproOfTrace({ header, footer }: Pick<TraceFrame, 'header' | 'footer'>): Repro {
  const { scenario, file, seed, bug, settings, plan, added = {} } = header;
  const [violation] = footer.violations;
  return {
    format: REPRO_FORMAT,
    version: REPRO_VERSION,
    scenario,
    ...(file === undefined ? {} : { file }),
    seed,
    ...(bug === undefined ? {} : { bug }),
    ...(Object.keys(settings).length === 0 ? {} : { settings }),
    ...(plan === undefined ? {} : { plan: plan as RunPlan }),
    ...addedBy(added as Added),
    ...(footer.ending === 'stopped' ? { online: true } : {}),
    ...(violation === undefined ? {} : { property: violation.property }),
    digest: footer.digest,
  };
}

/** Every choice of a run by its key, as `overrides` takes them. */
export function choicesByKey({ streams, which, values }: ChoiceLog): Record<string, number> {
  const counts = streams.map(() => 0);
  return Object.fromEntries(which.map((stream, i) => [`${streams[stream]!}#${++counts[stream]!}`, values[i]!]));
}
