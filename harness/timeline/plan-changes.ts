import { setupEnd } from '../../engine/config.js';
import type { Fault, Micros } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';

/** An instant of a plan at which faults begin or end. The faults are given by their indices in the plan. */
export interface PlanChange {
  readonly time: Micros;
  readonly begins: readonly number[];
  readonly ends: readonly number[];
}

export function startOf({ at = 0, after = 0 }: Fault, scenario: Scenario): Micros {
  return Math.max(at, setupEnd(scenario)) + after;
}

/** Lists the instants at which faults begin or end, in order. Faults that end together do so in the order of their start. */
export function changesOf(scenario: Scenario): PlanChange[] {
  const changes = new Map<Micros, { time: Micros; begins: number[]; ends: number[] }>();
  const changeAt = (time: Micros) => changes.get(time) ?? changes.set(time, { time, begins: [], ends: [] }).get(time)!;
  const starts = (scenario.faults ?? []).map((fault, number) => ({ fault, number, start: startOf(fault, scenario) }));
  for (const { fault, number, start } of starts.sort((a, b) => a.start - b.start)) {
    changeAt(start).begins.push(number);
    if (fault.for !== undefined) changeAt(start + fault.for).ends.push(number);
  }
  return [...changes.values()].sort((a, b) => a.time - b.time);
}
