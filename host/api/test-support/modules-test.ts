import type { AnyProtocol } from '../../../engine/index.js';
import { type Scenario } from '../../../harness/index.js';
import { MODULES_PER_NODE } from '../../../harness/instances/modules-setting.js';
import {
  gapsOfComparison,
  OUTSIDE_STATE,
  SEEDS_PER_NODE,
  withSuspicion,
  type OutsideState,
} from '../../../harness/instances/outside-state.js';
import { applySettings } from '../../input/loading/apply-settings.js';
import { userProtocolsOf } from '../../input/loading/reload-modules.js';
import { appliesToOwnModules, compareModules, CONFIGURED_MODULES } from '../../workers/jobs/compare-modules.js';
import { testConsole } from '../../../base/node/realm-bridge.js';
import { warnOfLimits } from './warn-of-limits.js';
import { testCampaign, type SeedRun, type ShownSeed } from './test-campaign.js';

/** The protocols about which `warnOfSharedModules` has nothing more to say. */
const reported = new WeakSet<AnyProtocol>();

/**
 * Looks for state outside the nodes after a test's runs have passed.
 *
 * @returns the first run that fails if each node and restart has its own modules, or else the state that was found
 */
export async function findFailurePerNode(
  scenario: Scenario,
  runs: readonly SeedRun[],
  bug: string | undefined,
): Promise<{ readonly failure?: ShownSeed; readonly outsideState?: OutsideState | undefined }> {
  let comparison = await compareModules(scenario, { bug, mayBeConfigured: true });
  reported.add(scenario.protocol);
  if (comparison.needsSearch === true) {
    const separated = { scenario: await applySettings(scenario, MODULES_PER_NODE), settings: MODULES_PER_NODE, bug };
    const { failure } = await testCampaign(separated, runs.slice(0, SEEDS_PER_NODE));
    if (failure !== undefined) {
      if (await appliesToOwnModules(scenario, failure.outcome.repro!))
        return { failure, outsideState: comparison.suspected };
      comparison = CONFIGURED_MODULES;
    }
  }
  warnOfLimits(scenario, gapsOfComparison(withSuspicion(comparison)));
  return { outsideState: comparison.outsideState };
}

/** Says, once for each of the user's protocols, that a test has not looked for state outside the nodes. */
export function warnOfSharedModules(scenario: Scenario): void {
  if (reported.has(scenario.protocol) || scenario.notChecked?.[OUTSIDE_STATE] !== undefined) return;
  reported.add(scenario.protocol);
  if (userProtocolsOf(scenario).length === 0) return;
  const reason = 'all nodes of this test share their modules; testScenario and expectNoFailure separate them';
  testConsole().warn(`${scenario.name}: not checked: ${OUTSIDE_STATE}: ${reason}`);
}
