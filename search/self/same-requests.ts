import { originOf } from '../../diagnosis/repro/origin.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { familyOf } from '../../engine/faults/fault.js';
import type { HostServices } from '../../engine/index.js';
import type { Scenario } from '../../harness/index.js';
import { simulationConfig } from '../../harness/run/run.js';
import { seedsOfTwoRounds, subjectOf } from './seed-order.js';

/**
 * Lists the seeds that try a repro's requests at every point, in the round of its origin and in the next. An edit that
 * adds a statement also adds points, and so moves the later subjects to other seeds.
 */
export function seedsOfSameRequests(scenario: Scenario, repro: Repro, host: HostServices): string[] {
  const { script = [], faults = [] } = repro.plan ?? repro;
  const requests = new Set(script.map(({ request }) => request));
  const families = new Set(faults.map(familyOf));
  const config = simulationConfig(scenario, { seed: '1', host });
  return seedsOfTwoRounds(scenario, { ...config, seed: originOf(repro).seed }).filter((seed) => {
    const subject = subjectOf(scenario, { ...config, seed })?.subject;
    if (subject === undefined) return false;
    const hasSameFault = subject.family === undefined || families.has(subject.family);
    return hasSameFault && subject.cell.requests.every((request) => requests.has(request));
  });
}
