import { keepsUnsynced, STORAGE_FAULTS } from '../../engine/protocol/fault-model.js';
import { isWipe } from '../../engine/faults/fault.js';
import type { Fault, RunResult } from '../../engine/index.js';
import { FAILED_SYNC_MARK } from '../../engine/nodes/disk-syncs.js';
import type { WrittenDisk } from '../../engine/programs/operating-system.js';
import { ASSUMPTION_NAMES, ASSUMPTIONS, deniedHazardsOf, type AssumptionName } from '../description/assumptions.js';
import { permanentCrashesIn } from '../faults/unrepaired-faults.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import type { Reach } from './reach.js';

/** A fault that real systems meet, and that no run of a passing campaign has had. */
export interface UntriedAssumption {
  /** The name of the fault, such as `tornWrites`. */
  readonly fault: string;
  /** The statement on which the result therefore relies. */
  readonly assumes: string;
  /** The key that claims or denies the fault. */
  readonly setting: string;
}

/** The assumptions that apply to every program that stores data in files. */
export const OF_PROGRAMS_WITH_FILES: readonly AssumptionName[] = [...STORAGE_FAULTS, 'wipedDisks'];

/** Returns the faults in the table of assumptions that a run has had. A fault that was merely planned does not count. */
export function assumptionsTriedIn(
  scenario: Scenario,
  result: Pick<RunResult, 'struckFaults' | 'activity' | 'labels'> & Partial<Pick<RunResult, 'marks'>>,
): AssumptionName[] {
  const { struckFaults, activity, marks, labels } = result;
  const tried: AssumptionName[] = [...(activity?.storageFaults ?? [])];
  if (marks?.has(FAILED_SYNC_MARK) === true) tried.push('failedSyncs');
  if (permanentCrashesIn(struckFaults).length > 0) tried.push('permanentOutages');
  if (struckFaults.some(isWipe)) tried.push('wipedDisks');
  if (struckFaults.some(changesVersion)) tried.push('mixedVersions');
  const isRolledBack = struckFaults.some((fault) => fault.do === 'upgrade' && fault.rollback === true);
  if (isRolledBack && scenario.swarm?.upgrade?.rollback === 'always') tried.push('rollbacks');
  // Every TCP connection splits and joins writes at random, unless the scenario denies that.
  if (scenario.swarm?.tolerates?.splitWrites === true && labels?.has('SYN-ACK') === true) tried.push('splitWrites');
  return tried;
}

/** Returns the faults that a power failure has brought to the files of programs. */
export function assumptionsTriedOn(
  disks: readonly WrittenDisk[],
  { scenario, added }: Pick<ScenarioRun, 'scenario' | 'added'>,
): AssumptionName[] {
  const denied = deniedHazardsOf(scenario);
  const keepsWrites = keepsUnsynced(scenario.protocol.faultModel) || denied.lostWrites === true;
  const { loseUnsynced = !keepsWrites, torn } = { ...scenario.disk, ...added.disk };
  const cut = disks.filter(({ hasLostPower }) => hasLostPower);
  if (cut.length === 0 || !loseUnsynced) return [];
  if (cut.every(({ isAtomic }) => isAtomic)) return ['lostWrites'];
  const keepsWhole = torn === 0 || denied.tornWrites;
  return keepsWhole ? ['lostWrites', 'reorderedWrites'] : ['lostWrites', 'reorderedWrites', 'tornWrites'];
}

function changesVersion(fault: Fault): boolean {
  return (fault.do === 'upgrade' || fault.do === 'shutdown') && (fault.options ?? fault.version) !== undefined;
}

/** Lists the rows of the table of assumptions that apply to a system, and that no run has tried. */
export function untriedAssumptions({ possible, done }: Pick<Reach, 'possible' | 'done'>): UntriedAssumption[] {
  return ASSUMPTION_NAMES.filter(
    (name) => possible.assumptions?.includes(name) === true && done.assumptions?.includes(name) !== true,
  ).map((name) => ({ fault: name, assumes: ASSUMPTIONS[name].assumes, setting: ASSUMPTIONS[name].setting }));
}
