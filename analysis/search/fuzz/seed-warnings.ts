import { definedFields } from '../../../base/maps.js';
import { counted } from '../../../checkers/values.js';
import { formatDuration } from '../../../engine/time.js';
import { strictProperty, type ScenarioRun, type Settings, type Warning } from '../../../harness/search-entry.js';
import { makeRepro, reproOf, type Repro } from '../../diagnosis/repro/repro.js';
import { HANDLERS_RETURN } from './hung-runs.js';
import { keyOfWarning, type WarnedRuns } from './warned-runs.js';

/** Returns a repro in which a warning of the run is a violation, so that it can be shrunk and explained. */
export function reproOfWarning(run: ScenarioRun, warning: Warning, settings: Settings): Repro {
  if (run.trial?.warning === warning) {
    const { claim, run: failed } = run.trial;
    if (failed.verdict === 'ok') return reproOfWarning(failed, warning, settings);
    if (claim === undefined) return makeRepro(failed, settings);
    // With the claim, the search that confirms a fix fails under that fault too.
    const repro: Repro = { ...makeRepro(failed, { ...settings, ...claim }), fuzzed: true };
    const { digest: _, ...unfinished } = repro;
    return repro.property === HANDLERS_RETURN ? unfinished : repro;
  }
  const { scenario, seed, bug, result, added } = run;
  // A repro runs at full length.
  const digest = result.ending === 'finished' ? result.digest : null;
  const shown = { property: strictProperty(warning.kind), digest, recordedWith: result.hostEnvironment };
  return reproOf({ scenario, seed, bug, ...shown }, settings, added);
}

/** The warnings that a heavier load can cause. */
const OF_LOAD: readonly Warning['kind'][] = ['stall', 'late', 'queue'];

function addedClientsText({ scenario, added }: ScenarioRun): string {
  const { extraClients = 0, until = 0 } = added.clients?.opening ?? {};
  if (extraClients === 0) return '';
  const own = scenario.clients?.count === undefined ? 'own' : String(scenario.clients.count);
  return `; until ${formatDuration(until)}, the fuzzer added ${counted(extraClients, 'client')} to the scenario's ${own}`;
}

/** Returns the fields of a seed's outcome that describe its warnings. */
export function warningsOfSeed(run: ScenarioRun, settings: Settings): { stall?: string; warnings?: WarnedRuns[] } {
  if (run.verdict !== 'ok' || run.warnings.length === 0) return {};
  const distinct = run.warnings.filter(
    (one, i, all) => all.findIndex((other) => keyOfWarning(other) === keyOfWarning(one)) === i,
  );
  const warnings = distinct.map((warning) => {
    const { kind, cause } = warning;
    const message = warning.message + (OF_LOAD.includes(kind) ? addedClientsText(run) : '');
    const repro = reproOfWarning(run, warning, settings);
    return { kind, message, cause, ...definedFields(warning, ['isQuestion']), runs: 1, first: run.seed, repro };
  });
  return { ...(run.stalls[0] !== undefined && { stall: run.stalls[0].message }), warnings };
}
