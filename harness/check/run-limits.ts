import type { Judgement } from '../../checkers/index.js';
import type { NotChecked, RunResult } from '../../engine/index.js';
import { isComposed } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { editAdvice } from '../wording/edit-advice.js';
import type { Scenario } from '../schema/scenario.js';
import { mixesClients, type BoundaryJudgement } from './boundaries.js';
import { checkLimits, conversionLimits, type CheckLimit } from '../history/history-limits.js';
import { historyCheckOf } from '../history/history-checks.js';
import { ignoredFields } from './ignored-fields.js';
import { unknownOptionNodes } from './option-nodes.js';
import { declaredLimits } from './to-do.js';

export interface RunResults {
  readonly result: RunResult;
  readonly judgement: Judgement | null;
  readonly boundaries: readonly BoundaryJudgement[];
  /** False if the fuzzer or a repro has changed the scenario's faults or workload. */
  readonly isAsWritten: boolean;
}

/** Returns the limits that a run came near, including those of its history's check, and those that its scenario declares. */
export function runLimits(scenario: Scenario, results: RunResults): CheckLimit[] {
  const { result, judgement, boundaries } = results;
  const limits = checkLimits(historyCheckOf(scenario), judgement, result.history);
  for (const { part, history, judgement: own } of boundaries)
    limits.push(...conversionLimits(historyCheckOf(scenario.parts![part]!), own, history));
  for (const part of Object.keys(scenario.parts ?? {}).filter((name) => mixesClients(name, scenario)))
    limits.push({
      check: `the order of each client's calls to ${part}`,
      reason: 'another part makes them for all clients',
    });
  // A part counts as checked if one of its copies passed.
  const passed = new Set(boundaries.filter((one) => one.judgement?.verdict === 'ok').map(({ part }) => part));
  for (const { part, judgement: own } of boundaries)
    if (own?.verdict === 'undecided' && own.isUnanswered !== true && passed.delete(part))
      limits.push({ check: `some copies of ${part}`, reason: own.open! });
  if (isComposed(scenario.protocol) && (scenario.network?.duplicate ?? 0) > 0)
    limits.push({ check: 'duplicated calls', reason: 'the network never duplicates a call between parts' });
  limits.push(...unknownOptionNodes(scenario), ...declaredLimits(scenario), ...ignoredFields(scenario, result));
  return [...limits, ...(judgement?.verdict === 'violation' ? [] : crashLimits(scenario, results))];
}

/** Only the scenario's own crashes count, because a campaign varies the disks and the times of the crashes that it adds. */
function crashLimits(scenario: Scenario, { result, isAsWritten }: RunResults): NotChecked[] {
  const { protocol, faults = [], disk, check, clients } = scenario;
  const crashes = faults.flatMap((one) => (one.do === 'crash' || one.do === 'restart' ? (one.at ?? 0) : []));
  if (crashes.length === 0 || result.ending !== 'finished' || nodeKindOf(protocol).hasFinalReads === true) return [];
  const limits: NotChecked[] = [];
  if (protocol.onDisk !== undefined && disk === undefined && result.statistics.syncs === 0)
    limits.push({ check: 'missing syncs', reason: 'in a run without "disk", a crash keeps unsynced writes' });
  const reads = result.finalPhase === undefined ? (historyCheckOf({ check })?.reads.names ?? []) : [];
  if (reads.length === 0) return limits;
  const lastRead = result.history.findLast(({ type, f }) => type === 'ok' && reads.includes(f))?.time ?? Infinity;
  // The fuzzer may end a run early, or change its workload. If the clients outlast the crash, other seeds read after it.
  const clientsStop = isAsWritten || clients === undefined ? 0 : (clients.stop ?? Infinity);
  if (crashes.some((at) => at > lastRead && at >= clientsStop && at <= result.virtualTime))
    limits.push({
      check: 'lost writes',
      reason: `no read followed the last crash${scenario.finalReads ? '' : editAdvice(scenario, '; set finalReads: true')}`,
    });
  return limits;
}
