import type { ChoiceLog, TraceFrame } from '../../../engine/index.js';
import { keyIn } from '../../../engine/random/choices.js';
import { addedBy } from '../../../harness/check/added.js';
import type { Added, RunPlan } from '../../../harness/index.js';
import { upgradedHeader } from '../../../harness/stored/readers.js';
import { reproOf, type Repro } from './repro.js';

/**
 * Returns a repro for the run in a trace. The repro reproduces the run only if all of its choices were drawn from the
 * seed, with no overrides.
 */
export function reproOfTrace({ header, footer }: Pick<TraceFrame, 'header' | 'footer'>): Repro {
  const {
    scenario,
    file,
    seed,
    bug,
    settings,
    plan,
    added = {},
    runtimeVersion,
    recordedWith,
  } = upgradedHeader(header);
  const [violation] = footer.violations;
  const named = { name: scenario, file, plan: plan as RunPlan | undefined };
  const shown = { property: violation?.property, digest: footer.digest, online: footer.ending === 'stopped' };
  const repro = reproOf({ scenario: named, seed, bug, recordedWith, ...shown }, settings, addedBy(added as Added));
  return { ...repro, runtimeVersion };
}

/** Converts a choice log to the form that `overrides` takes. */
export function choicesByKey({ streams, which, values }: ChoiceLog): Record<string, number> {
  const counts = streams.map(() => 0);
  return Object.fromEntries(which.map((stream, i) => [keyIn(streams[stream]!, ++counts[stream]!), values[i]!]));
}
