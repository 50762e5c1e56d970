import { UsageError } from '../../../base/errors.js';
import type { Settings } from '../../../harness/index.js';
import { nearest } from '../../../harness/nearest.js';
import {
  capAnswerOf,
  capReportOf,
  type CapAnswer,
  type CapCosts,
  type CapReport,
  type CutMeasurement,
} from '../../../scenarios/cap/cap.js';
import { CUTS, type CutName } from '../../../scenarios/cap/cuts.js';
import { capProtocols, type CapProtocol } from '../../../scenarios/cap/protocols.js';
import { capStores, type CapStore } from '../../../scenarios/cap/store.js';
import type { Executor } from '../../workers/pool/executor.js';

/** The measurements of one subject in one configuration, which arrive one job at a time. */
export interface Measurement {
  /** The name by which the user selects it. */
  readonly name: string;
  /** False for the further configurations of a built-in protocol. */
  readonly isDefault: boolean;
  /** Returns the jobs that decide the class. */
  classJobs(): CapJob[];
  /** Returns the jobs that complete the report. */
  costsJobs(): CapJob[];
  /** Returns undefined until the class is known. */
  answer(): CapAnswer | undefined;
  report(): CapReport;
}

/** The planted bug to enable in a store, and the name or the file of a protocol to put in its place. */
export interface StoreChanges {
  readonly bug?: string | undefined;
  readonly protocol?: string | undefined;
}

export class StoreMeasurement implements Measurement {
  readonly name: string;
  readonly isDefault: boolean;
  private readonly store: CapStore;
  private readonly cuts = new Map<CutName, CutMeasurement>();
  private costs: CapCosts | undefined;

  constructor(
    private readonly index: number,
    private readonly seeds: readonly string[],
    private readonly changes: StoreChanges,
    private readonly executor: Executor,
  ) {
    const store = capStores[index]!;
    const own = capStores.filter(({ protocol }) => protocol === store.protocol);
    const bugs = Object.keys(store.protocol.bugs);
    const { bug, protocol } = changes;
    // A fork may have further bugs.
    if (bug !== undefined && protocol === undefined && !bugs.includes(bug))
      throw new UsageError(
        'unknown-bug',
        `${store.protocol.name} has no planted bug ${JSON.stringify(bug)}`,
        nearest(bug, bugs),
      );
    const configuration = bug === undefined ? store.configuration : `${store.configuration}, bug=${bug}`;
    // The jobs do the measuring. This store only labels their results.
    this.store = { ...store, configuration, protocol: { ...store.protocol, name: protocol ?? store.protocol.name } };
    this.name = store.protocol.name;
    this.isDefault = store === (own.find(({ isDefault }) => isDefault === true) ?? own[0]);
  }

  classJobs(): CapJob[] {
    const { index: store, seeds, changes, executor } = this;
    return CUTS.map(
      (cut) => async () =>
        this.cuts.set(cut, await executor.submit({ kind: 'cap-cut', store, ...changes, cut, seeds })),
    );
  }

  costsJobs(): CapJob[] {
    const { index: store, seeds, changes, executor } = this;
    return [async () => (this.costs = await executor.submit({ kind: 'cap-costs', store, ...changes, seeds }))];
  }

  get isRefuted(): boolean {
    return [...this.cuts.values()].some(({ report }) => report.verdict === 'refuted');
  }

  answer(): CapAnswer | undefined {
    return this.cuts.size === CUTS.length ? capAnswerOf(this.store, this.orderedCuts()) : undefined;
  }

  report(): CapReport {
    return capReportOf(this.store, this.seeds, this.orderedCuts(), this.costs!);
  }

  private orderedCuts(): CutMeasurement[] {
    return CUTS.map((cut) => this.cuts.get(cut)!);
  }
}

/** The settings of one row, and the words that label it. */
interface Variant {
  readonly settings: Settings;
  readonly words: readonly string[];
}

/** A user's scenario, or that of a built-in protocol which is no store, takes a single job. */
export class ScenarioMeasurement implements Measurement {
  readonly name: string;
  readonly isDefault: boolean;
  private measured: CapReport | undefined;

  constructor(
    private readonly subject: string | CapProtocol,
    private readonly variant: Variant,
    private readonly seeds: readonly string[],
    private readonly executor: Executor,
  ) {
    this.name = typeof subject === 'string' ? subject : subject.name;
    this.isDefault = typeof subject === 'string' || subject === capProtocols.find(({ name }) => name === this.name);
  }

  classJobs(): CapJob[] {
    return [async () => (this.measured = await this.measure())];
  }

  private async measure(): Promise<CapReport> {
    const { subject, seeds, executor } = this;
    const { settings, words } = this.variant;
    if (typeof subject === 'string') {
      const report = await executor.submit({ kind: 'cap-scenario', target: subject, settings, seeds });
      return { ...report, configuration: words.join(' ') || report.configuration };
    }
    // Without faults in the scenario, the report has no note that they were left out.
    const calm = { ...settings, faults: '[]' };
    const report = await executor.submit({ kind: 'cap-scenario', target: subject.scenario, settings: calm, seeds });
    const others = words.filter((word) => !word.startsWith('protocol='));
    return {
      ...report,
      store: settings['protocol'] ?? subject.name,
      configuration: [subject.configuration, ...others].join(', '),
    };
  }

  costsJobs(): CapJob[] {
    return [];
  }

  answer(): CapAnswer | undefined {
    return this.measured;
  }

  report(): CapReport {
    return this.measured!;
  }
}

type CapJob = () => Promise<unknown>;
