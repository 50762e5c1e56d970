import { expect } from 'vitest';
import type { HistoryEvent, Value } from '../../engine/index.js';
import type { Workload, WorkloadResult } from '../../checkers/index.js';

export type Line = readonly [type: HistoryEvent['type'], process: number, f: string, value?: Value];

export function history(...lines: readonly Line[]): HistoryEvent[] {
  return lines.map(([type, process, f, value = null], index) => ({
    index,
    time: 1_000 * index,
    type,
    process,
    f,
    value,
  }));
}

/** The process, the operation name, the input and the output. */
export type Done = readonly [process: number, f: string, input: Value, output?: Value];

export function linesOf(...all: readonly Done[]): Line[] {
  return all.flatMap(([process, f, input, output = input]): Line[] => [
    ['invoke', process, f, input],
    ['ok', process, f, output],
  ]);
}

/** Builds a sequential history. */
export function inTurn(...all: readonly Done[]): HistoryEvent[] {
  return history(...linesOf(...all));
}

export const found = ({ verdict, counts }: WorkloadResult): unknown[] => [verdict, ...Object.keys(counts)];
export const says = ({ findings }: WorkloadResult): string[] => findings.map((one) => `${one.anomaly}: ${one.says}`);
const seen = new Set<string>();

/** Asserts that the anomaly is reported with this message, and records that it was tested. */
export function expectFound(result: WorkloadResult, anomaly: string, sentence: string): void {
  seen.add(`${result.workload} ${anomaly}`);
  expect(result.verdict).toBe('violation');
  expect(says(result)).toContain(`${anomaly}: ${sentence}`);
}

/** Asserts that every anomaly of these workloads was planted by a test in the calling file. */
export function expectAllPlanted(workloads: readonly Workload[]): void {
  const all = workloads.flatMap(({ name, anomalies }) => Object.keys(anomalies).map((anomaly) => `${name} ${anomaly}`));
  expect(all.filter((one) => !seen.has(one))).toEqual([]);
}
