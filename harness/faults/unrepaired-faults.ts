import { getOrInsert } from '../../base/maps.js';
import { FaultPeriods } from '../../engine/faults/fault-periods.js';
import { isEndless, kindOf, repeatsUntilEnd } from '../../engine/faults/fault.js';
import type { Fault, Micros, NodeSelector } from '../../engine/index.js';
import { nodeNames } from '../../engine/layout/node-names.js';
import { namedBy, type NamedNodes } from './named-by.js';

/** A fault that may never end. */
export interface UnrepairedFault {
  readonly fault: Fault;
  /** The nodes at which it may last. If only a run can tell its target, these are all the candidates. */
  readonly nodes: readonly string[];
  /** The number of those nodes that it hits. */
  readonly count: number;
}

/**
 * Returns the faults that have no duration, and that no later fault is sure to undo. For example, a crash of `leader` is
 * repaired by a later restart of `all`, but not by one of n1. The engine's own rules decide what undoes a fault.
 *
 * @param scenario resolves the targets. The faults that a run has injected name their nodes, and need none.
 */
export function unrepairedFaults(faults: readonly Fault[], scenario?: NamedNodes): UnrepairedFault[] {
  if (!faults.some(isEndless)) return [];
  const indices = new Map<string, number>();
  const periods = new FaultPeriods();
  const relevant = faults.filter((fault) => isEndless(fault) || kindOf(fault).undoes !== undefined);
  relevant
    .toSorted((a, b) => Math.sign(decisiveTimeOf(a) - decisiveTimeOf(b)) || 0)
    .forEach((fault, id) => {
      const { nodes, isCertain } = reachOf(fault, scenario);
      if (!isEndless(fault) && !isCertain) return;
      const endpoints = nodes.map((node) => getOrInsert(indices, node, () => indices.size));
      periods.begin(id, fault, endpoints, 0);
      if (!isEndless(fault)) periods.end(id, 0);
    });
  const names = [...indices.keys()];
  return periods
    .lasting((index) => names[index]!)
    .map(({ fault, nodes }) => ({ fault, nodes, count: Math.min(nodes.length, reachOf(fault, scenario).count) }));
}

/** Returns the time of the last injection. A trigger may delay a fault as long as it can, but not a repair. */
function decisiveTimeOf(fault: Fault): Micros {
  const { at, when, after = 0, times = 1, every = 0 } = fault;
  if (repeatsUntilEnd(fault)) return Infinity;
  if (when === undefined || at !== undefined) return (at ?? 0) + (times - 1) * every + after;
  return (isEndless(fault) ? (when.until ?? Infinity) : (when.from ?? 0)) + after;
}

interface Reach extends Omit<UnrepairedFault, 'fault'> {
  /** True if the fault hits all of its nodes. */
  readonly isCertain: boolean;
}

function reachOf(fault: Fault, scenario: NamedNodes | undefined): Reach {
  const target = targetOfFault(fault);
  const named = target === undefined ? [] : namesIn(target, scenario);
  if (named !== null) return { nodes: named, count: named.length, isCertain: true };
  const { random = 1, of = 'all' } = typeof target === 'object' && 'random' in target ? target : {};
  const nodes = namesIn(of, scenario) ?? namesIn('all', scenario)!;
  return { nodes, count: random * (fault.times ?? 1), isCertain: false };
}

/** The target of a partition is the nodes that it cuts off from the largest group. Other shapes count as one node. */
function targetOfFault(fault: Fault): NodeSelector | undefined {
  if (fault.do !== 'partition') return 'target' in fault ? fault.target : undefined;
  const { shape } = fault;
  if ('isolate' in shape) return shape.isolate;
  const areLists = 'groups' in shape && shape.groups.every((group) => [group].flat().every(isName));
  if (!areLists) return { random: 1 };
  return shape.groups.toSorted((a, b) => [b].flat().length - [a].flat().length).slice(1);
}

function isName(selector: unknown): selector is string {
  return typeof selector === 'string';
}

/** Returns null if only a run can tell. A name that is no node's is a role, or the subject of a trigger. */
function namesIn(selector: NodeSelector, scenario: NamedNodes | undefined): string[] | null {
  if (scenario === undefined) return [selector].flat(2).filter(isName);
  const named = namedBy(scenario, selector);
  const nodes = nodeNames(scenario.nodes);
  return named !== null && [...named].every((name) => nodes.includes(name)) ? [...named] : null;
}

/** True if one of the faults may never end. */
export function hasUnrepairedFault(faults: readonly Fault[], scenario?: NamedNodes): boolean {
  return unrepairedFaults(faults, scenario).length > 0;
}

/** Returns the crashes after which a node may stay down. */
export function permanentCrashesIn(faults: readonly Fault[], scenario?: NamedNodes): UnrepairedFault[] {
  return unrepairedFaults(faults, scenario).filter(({ fault }) => fault.do === 'crash');
}
