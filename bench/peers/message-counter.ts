import { join } from 'node:path';
import { Simulation } from '../../engine/index.js';
import { simulationConfig, type Scenario } from '../../harness/index.js';
import { loadScenario } from '../../host/input/loading/load.js';
import type { Campaign, Workload } from './rows.js';

interface Counts {
  readonly events: number;
  readonly delivered: number;
}

export function scenarioFileOf(root: string, workload: Workload): string {
  return join(root, 'bench/peers/splitbrain', `${workload}.ts`);
}

/** Counts the messages of splitbrain's campaigns by running their seeds in this process, each only once. */
export class MessageCounter {
  /** The totals of each workload's first n seeds, at index n. */
  private readonly totals = new Map<Workload, Counts[]>();

  constructor(private readonly root: string) {}

  /** Returns the totals over the campaign's seeds. */
  async count({ workload, seeds }: Campaign): Promise<Counts> {
    const scenario = (await loadScenario(scenarioFileOf(this.root, workload))) as Scenario;
    const totals = this.totals.get(workload) ?? [{ events: 0, delivered: 0 }];
    this.totals.set(workload, totals);
    for (let seed = totals.length; seed <= seeds; seed++) {
      const config = simulationConfig(scenario, { seed: String(seed), executionMode: 'direct' });
      const { events, statistics } = new Simulation(config).run();
      const before = totals[seed - 1]!;
      totals.push({ events: before.events + events, delivered: before.delivered + statistics.delivered });
    }
    return totals[seeds]!;
  }
}
