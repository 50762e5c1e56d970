import { confirm, startingRepro, type Confirmation } from '../../../analysis/search/explore/confirm/confirm.js';
import type { LoadScenario } from '../../input/loading/load.js';
import { loadOnce } from '../../input/loading/loaded-scenarios.js';
import type { Job } from '../pool/jobs.js';
import { silently } from './execution-mode-note.js';
import type { Bounds } from '../../../analysis/search/explore/model/limits/bounds.js';

/** Turns a counterexample from exploration into a repro. The source must have all its bounds resolved. */
export async function executeCounterexample(
  { source, counterexample }: Extract<Job, { readonly kind: 'counterexample' }>,
  load: LoadScenario,
): Promise<Confirmation> {
  const { target, settings, bug, from } = source;
  const scenario = await loadOnce(target, settings, load);
  const start = from ?? { repro: startingRepro(scenario, settings, bug) };
  return silently(() => confirm(scenario, { counterexample, bounds: source.bounds as Bounds, ...start }));
}
