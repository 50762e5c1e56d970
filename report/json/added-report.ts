import { familyOf, isEndless } from '../../engine/faults/fault.js';
import { nodeNames } from '../../engine/nodes/node-names.js';
import { isLateMessages } from '../../harness/swarm/late-messages.js';
import type { Added } from '../../harness/index.js';
import type { AddedReport } from './reports.js';

/**
 * Summarizes the faults, requests and settings that swarm testing or a repro added to a scenario. Returns undefined if
 * nothing was added.
 */
export function addedReport({
  nodes,
  parts,
  options,
  faults = [],
  script = [],
  network,
  disk,
  clients,
  clocks,
}: Added): AddedReport | undefined {
  const late = faults.some(isLateMessages);
  const others = faults.filter((fault) => !isLateMessages(fault));
  const report = {
    ...(nodes === undefined ? {} : { nodes }),
    ...(parts === undefined ? {} : { parts: sizesOf(parts) }),
    ...(options === undefined ? {} : { options }),
    ...(others.length === 0 ? {} : { faults: counted(others.map(familyOf)) }),
    ...(late ? { lateMessages: true as const } : {}),
    ...(network === undefined ? {} : { network: { ...network } }),
    ...(disk === undefined ? {} : { disk: { ...disk } }),
    ...(script.length === 0 ? {} : { requests: counted(script.map(({ request }) => request)) }),
    ...(faults.some((fault) => fault.do === 'crash' && isEndless(fault)) && { permanentOutage: true as const }),
    ...(clocks?.resetOnRestart === true && { clocksReset: true as const }),
    ...(clients?.opening !== undefined && { openingUntilUs: clients.opening.until }),
  };
  return Object.keys(report).length === 0 ? undefined : report;
}

function sizesOf(parts: NonNullable<Added['parts']>): NonNullable<AddedReport['parts']> {
  const sizes = Object.entries(parts).map(
    ([name, { nodes, copies }]) =>
      [
        name,
        { ...(nodes !== undefined && { nodes: nodeNames(nodes).length }), ...(copies !== undefined && { copies }) },
      ] as const,
  );
  return Object.fromEntries(sizes);
}

function counted(names: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const name of names) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}
