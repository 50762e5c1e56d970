import type { Fault, NodeSelector, Trigger } from '../../../../engine/index.js';
import { protocolOfNode } from '../../../../engine/layout/parts-of.js';
import { ANY_SYSTEM_CALL, SYSTEM_CALLS } from '../../../../engine/programs/system-calls.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { namedBy, type SeededDraws } from '../../../../harness/search-entry.js';
import type { WindowFrame } from './window.js';

/** The fraction of seeds whose crashes may wait for system calls, and the fraction of their crashes that do. */
const INTERRUPTING = { seeds: 0.4, crashes: 0.6 };
/** A rare call, such as the rename of a compaction, gets as many crashes as a frequent one. */
const AWAITED = [...SYSTEM_CALLS, 'write', 'fsync', 'rename', ...Array<'*'>(7).fill(ANY_SYSTEM_CALL)] as const;
/** The possible limits on the position of the awaited call among the matching ones. */
const NTH_MAX = [1, 1, 2, 4, 8, 32];

/**
 * Makes some of the crashes of programs wait for a system call. A crash at a fixed time falls between two steps, so it
 * could never separate the truncation in `writeFileSync` from its write.
 */
export function withInterruptingCrashes(draws: SeededDraws, frame: WindowFrame, faults: readonly Fault[]): Fault[] {
  const isWanted =
    nodeKindOf(frame.scenario.protocol).boot !== undefined && draws.chance('interrupt', INTERRUPTING.seeds);
  return faults.map((fault, i) => {
    if (!isWanted || fault.do !== 'crash' || fault.for === undefined || fault.every !== undefined) return fault;
    const { at = 0, when, after: _, ...crash } = fault;
    const aim = aimOf(fault.target, when);
    if (aim === null || !runsPrograms(frame, aim.node)) return fault;
    if (!draws.chance(`interrupt ${i}`, INTERRUPTING.crashes)) return fault;
    const nth = draws.integer(`interrupt nth ${i}`, 1, draws.pick(`interrupt nth max ${i}`, NTH_MAX));
    const until = Math.max(frame.begin, frame.end - fault.for);
    // A program makes some calls only when it starts for the first time.
    const from = Math.min(until, draws.chance(`interrupt early ${i}`, 0.2) ? frame.begin : (when?.from ?? at));
    const systemCall = draws.pick(`interrupt call ${i}`, AWAITED);
    const { target, node } = aim;
    return {
      ...crash,
      target,
      when: { systemCall, ...(node && { node }), ...(nth > 1 && { nth }), from, until },
    };
  });
}

/** False if the selector may match a part that runs a protocol, whose crash would wait for a system call in vain. */
function runsPrograms({ scenario, nodes }: WindowFrame, selector: NodeSelector = 'all'): boolean {
  const names = [...(namedBy(scenario, selector) ?? nodes)];
  return names.every(
    (name) => nodes.includes(name) && nodeKindOf(protocolOfNode(scenario.protocol, name)).boot !== undefined,
  );
}

/** Returns a target that includes the calling node, and the nodes whose calls count, or null if there is none. */
function aimOf(target: NodeSelector, when: Trigger | undefined): { target: NodeSelector; node?: NodeSelector } | null {
  if (target === 'subject') return { target, ...(when?.node && { node: when.node }) };
  // The other end of a message has no counterpart in a system call.
  if ([target].flat().some((one) => one === 'subject' || one === 'peer')) return null;
  if ([target].flat().every((one) => typeof one === 'string')) return { target, node: target };
  return typeof target === 'object' && 'random' in target && target.of === undefined ? { target: 'subject' } : null;
}
