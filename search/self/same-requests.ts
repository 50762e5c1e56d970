import { originOf } from '../../diagnosis/repro/origin.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { familyOf } from '../../engine/faults/fault.js';
import type { HostServices } from '../../engine/index.js';
import type { Scenario } from '../../harness/index.js';
import { simulationConfig } from '../../harness/run/run.js';
import { seedIndex } from '../fuzz/seed-index.js';
import { subjectOf } from './rounds.js';

/**
 * Lists the seeds that try a repro's requests at every point, in the round of its origin and in the next. An edit that
 * adds a statement also adds points, and so moves the later subjects to other seeds.
 */
export function seedsOfSameRequests(scenario: Scenario, repro: Repro, host: HostServices): string[] {
  const { script = [], faults = [] } = repro.plan ?? repro;
  const requests = new Set(script.map(({ request }) => request));
  const families = new Set(faults.map(familyOf));
  const config = simulationConfig(scenario, { seed: '1', host });
  const [firstRound] = subjectOf(scenario, config) ?? [];
  if (firstRound === undefined) return [];
  const { length } = firstRound.subjects;
  const first = 1 + length * Math.floor(seedIndex(originOf(repro).seed) / length);
  return Array.from({ length: 2 * length }, (_, i) => String(first + i)).filter((seed) => {
    const [, subject] = subjectOf(scenario, { ...config, seed }) ?? [];
    if (subject === undefined) return false;
    const hasSameFault = subject.family === undefined || families.has(subject.family);
    return hasSameFault && subject.cell.requests.every((request) => requests.has(request));
  });
}
