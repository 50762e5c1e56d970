import { counted } from '../../checkers/values.js';
import { NOT_IMPLEMENTED } from '../../engine/clients/final-reads-config.js';
import type { RunResult } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { finalReadsOf } from '../description/final-reads.js';
import { editAdvice } from '../wording/edit-advice.js';
import type { Scenario } from '../schema/scenario.js';
import { historyCheckOf } from '../history/history-checks.js';
import { backloggedPart, lacksQuietReads } from '../history/run-history.js';
import type { Stall } from '../liveness/stalls.js';

/** The coverage of the final reads; see `CheckCoverage`. */
interface FinalReadsCoverage {
  readonly check: string;
  readonly reason: string | null;
  readonly isRequired: boolean;
}

const NO_READ = 'the clients sent no read that can be repeated; list one in finalReads.operations';

/** Reports whether clients read everything after the faults. Unless they did, a lost write may have gone unseen. */
export function finalReadsCoverage(scenario: Scenario, result: RunResult): FinalReadsCoverage[] {
  if (!hasEnded(result)) return [];
  const check = historyCheckOf(scenario);
  const busy = check && backloggedPart(check, result.history, result);
  if (busy !== undefined)
    return [{ check: 'final reads', reason: `the CPU of ${busy} was still busy when they gave up`, isRequired: true }];
  const isRequired = scenario.finalReads !== undefined && scenario.finalReads !== false;
  const hasRead = typeof result.finalPhase?.readsFrom === 'number';
  const reason = hasRead ? whyIncomplete(scenario, result) : whyAbsent(scenario, result);
  return reason === undefined ? [] : [{ check: 'final reads', reason, isRequired }];
}

/** Returns a stall if a final read got no answer, although all faults had healed. */
export function finalReadsStalls(result: RunResult): Stall[] {
  const { reads = 0, answered = 0, failure = null } = result.finalPhase ?? {};
  if (!hasEnded(result) || answered === reads || failure === null || failure.error === NOT_IMPLEMENTED) return [];
  const { request, error } = failure;
  return [{ request, message: `the final ${request} got no answer, although all faults had healed (${error})` }];
}

/** False if a budget or an online check has cut the run short. */
function hasEnded({ ending, finalPhase }: RunResult): boolean {
  return ending === 'finished' || finalPhase?.isOver === true;
}

function whyIncomplete(scenario: Scenario, result: RunResult): string | null | undefined {
  const { reads, answered, failure } = result.finalPhase!;
  if (reads === 0) return hasAcknowledgedUpdate(scenario, result) ? NO_READ : 'no update was acknowledged';
  if (answered === reads) return missesUpdates(scenario, result) ? 'none of them reads a key that was written' : null;
  if (failure?.error !== NOT_IMPLEMENTED) return `${reads - answered} of ${counted(reads, 'read')} got no answer`;
  const isWorthMention = scenario.finalReads !== undefined || result.struckFaults.length > 0;
  return isWorthMention ? `the request ${failure.request} is not implemented` : undefined;
}

function hasAcknowledgedUpdate(scenario: Scenario, { history }: RunResult): boolean {
  const { reads, leaveOut = [] } = historyCheckOf(scenario) ?? {};
  return history.some(({ type, f }) => type === 'ok' && !reads?.names.includes(f) && !leaveOut.includes(f));
}

/** True if the requests that the scenario has listed as final reads cannot show a lost write. */
function missesUpdates({ check, finalReads }: Scenario, { history, finalPhase }: RunResult): boolean {
  if (check === undefined || typeof finalReads !== 'object' || finalReads.operations === undefined) return false;
  const { names } = historyCheckOf({ check })!.reads;
  const answers = history.filter(({ type }) => type === 'ok');
  const written = new Set(answers.filter(({ f }) => !names.includes(f)).map(({ key }) => key));
  const reads = answers.filter(({ f, time }) => names.includes(f) && time >= finalPhase!.readsFrom!);
  return names.length > 0 && written.size > 0 && !reads.some(({ key }) => written.has(key));
}

/** Returns undefined if the absence of final reads is not worth a mention. */
function whyAbsent(scenario: Scenario, result: RunResult): string | undefined {
  const { check, protocol } = scenario;
  const { history, quietSince, struckFaults } = result;
  if (scenario.finalReads !== undefined && scenario.finalReads !== false && finalReadsOf(scenario) === undefined)
    return NO_READ;
  if (lacksQuietReads(historyCheckOf({ check }), result))
    return `no read followed a quiet period, so replicas that never converge may pass${editAdvice(scenario, '; set finalReads: true')}`;
  if (check === undefined || nodeKindOf(protocol).hasFinalReads !== true || struckFaults.length === 0) return undefined;
  const { names } = historyCheckOf({ check })!.reads;
  // A lock or a generator of ids stores nothing that a read could miss.
  if (names.length === 0) return undefined;
  const late = new Set<unknown>();
  for (const { type, process, f, time } of history) {
    if (type === 'invoke' && time >= quietSince && names.includes(f)) late.add(process);
    else if (late.delete(process) && type === 'ok') return undefined;
  }
  return 'no read followed the last fault';
}
