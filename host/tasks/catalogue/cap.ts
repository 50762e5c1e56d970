import { UsageError } from '../../../base/errors.js';
import { definedFields } from '../../../base/maps.js';
import type { CapListing, CapRow } from '../../../analysis/report/json/cap-report.js';
import { BOUND, SETTLING } from '../../../scenarios/cap/cap-run.js';
import { capStores } from '../../../scenarios/cap/store.js';
import { worst, type CapAnswer, type CapReport } from '../../../scenarios/cap/cap.js';
import { hasMinority } from '../../../scenarios/cap/cuts.js';
import { capProtocols, CORE_PROTOCOLS } from '../../../scenarios/cap/protocols.js';
import { nearest } from '../../../harness/nearest.js';
import type { Settings } from '../../../harness/index.js';
import { terminalMask } from '../../workers/secret-settings.js';
import { configurationsOf, type Variations } from '../capacity/measure-capacity.js';
import type { Executor } from '../../workers/pool/executor.js';
import { mapInParallel, runTask, type TaskOptions } from '../task.js';
import { ScenarioMeasurement, StoreMeasurement, type Measurement } from './cap-measurement.js';

const CONTROL = 'control';

export interface CapSettings {
  /** Overrides for the subjects that are scenarios. Only `protocol` also applies to a store. */
  readonly set?: Settings;
  readonly vary?: Variations;
  /** The planted bug to enable in every subject. */
  readonly bug?: string;
}

/** The name of a built-in protocol has neither a slash nor a file extension. */
const isScenario = (name: string): boolean => /[/.]/.test(name);

export interface CapResult {
  /** The default configuration of each named subject, or of each core protocol. */
  readonly answers: readonly CapAnswer[];
  readonly reports: readonly CapReport[];
  readonly listing: CapListing;
}

/**
 * Measures how the named protocols and scenarios, or all built-in ones, behave during partitions.
 *
 * @param onAnswers called with `answers` before most of the other work, unless the workload is too weak to refute the
 *   control store
 */
export function measureStores(
  names: readonly string[],
  seeds: readonly string[],
  settings: CapSettings & { readonly brief?: boolean },
  options: TaskOptions,
  onAnswers: (answers: readonly CapAnswer[]) => void,
): Promise<CapResult> {
  return runTask(options, {}, async (task) => {
    const control = new StoreMeasurement(capStores.length - 1, seeds, {}, task.executor);
    const all = chosenMeasurements(names, seeds, settings, control, task.executor);
    const firstNames = names.length === 0 ? CORE_PROTOCOLS : [...new Set(names)];
    const first = firstNames.flatMap((name) => all.filter((one) => one.name === name && one.isDefault));
    const listed = settings.brief === true ? [] : all;
    const later = listed.filter((one) => !first.includes(one));
    // One partition is enough to refute the control store.
    const jobs = [
      ...(first.includes(control) ? [] : control.classJobs().slice(0, 1)),
      ...first.flatMap((one) => one.classJobs()),
      ...listed.flatMap((one) => one.costsJobs()),
      ...later.flatMap((one) => one.classJobs()),
    ];
    const total = jobs.length;
    let answers: CapAnswer[] = [];
    let done = 0;
    await mapInParallel(jobs, task, async (job) => {
      await job();
      if (answers.length === 0 && control.isRefuted && first.every((one) => one.answer() !== undefined)) {
        answers = first.map((one) => one.answer()!);
        onAnswers(answers);
      }
      task.progress({ stage: 'cap', done: ++done, total, text: `cap   ${done} of ${total} measurements` });
    });
    task.signal.throwIfAborted();
    const reports = listed.map((one) => one.report());
    const listing = { rows: reports.map(rowOf), boundUs: BOUND, settlingUs: SETTLING, control: control.isRefuted };
    return { answers, reports, listing };
  });
}

/** Returns the scenarios, the stores and then the other built-in protocols. */
function chosenMeasurements(
  names: readonly string[],
  seeds: readonly string[],
  { set = {}, vary = {}, bug }: CapSettings,
  control: StoreMeasurement,
  executor: Executor,
): Measurement[] {
  const hasSettings = Object.keys({ ...set, ...vary }).length > 0;
  checkNames(names, Object.keys({ ...set, ...vary }), bug);
  const isChosen = (name: string): boolean => names.length === 0 || names.includes(name);
  const mask = terminalMask(set, vary);
  const variants = configurationsOf([''], { ...set, ...(bug !== undefined && { bug }) }, vary).map(({ settings }) => ({
    settings,
    words: Object.entries(settings).map((pair) => mask(pair.join('=')).replace(/^(env|options)\./, '')),
  }));
  const scenarios = [...new Set(names.filter(isScenario))].flatMap((name) =>
    variants.map((variant) => new ScenarioMeasurement(name, variant, seeds, executor)),
  );
  const replacements = new Set(variants.map(({ settings }) => settings['protocol']));
  const stores = capStores.flatMap(({ protocol: { name } }, index) => {
    if (!isChosen(name)) return [];
    if (name === CONTROL) return control;
    return [...replacements].map((protocol) => new StoreMeasurement(index, seeds, { bug, protocol }, executor));
  });
  // The settings vary the default configuration, and replace the others.
  const protocols = capProtocols
    .filter(({ name }) => isChosen(name))
    .flatMap((protocol) => variants.map((variant) => new ScenarioMeasurement(protocol, variant, seeds, executor)))
    .filter(({ isDefault }) => isDefault || !hasSettings);
  return [...scenarios, ...stores, ...protocols];
}

function checkNames(names: readonly string[], settings: readonly string[], bug: string | undefined): void {
  const stores = capStores.map(({ protocol }) => protocol.name);
  const known = [...new Set([...stores, ...capProtocols.map(({ name }) => name)])];
  const unknown = names.find((name) => !isScenario(name) && !known.includes(name));
  if (unknown !== undefined)
    throw new UsageError(
      'unknown-store',
      `unknown store or protocol ${JSON.stringify(unknown)}`,
      nearest(unknown, known),
    );
  if (settings.some((path) => path !== 'protocol') && names.every((name) => stores.includes(name)))
    throw new UsageError('option', '--set and --vary apply to scenarios, but none was given');
  if (settings.includes('protocol') && names.length === 0)
    throw new UsageError('option', 'the setting protocol needs the name of the protocol or scenario to put it in');
  if (bug !== undefined && names.length === 0)
    throw new UsageError('option', `--bug ${bug} needs the name of the protocol or scenario that has this bug`);
}

function rowOf(report: CapReport): CapRow {
  const {
    store,
    configuration,
    kind,
    safety,
    service,
    class: name,
    pacelc,
    noFault,
    cuts,
    losses,
    lossesBy,
    seeds,
    runs,
  } = report;
  const worstOf = (side: number): CapRow['majority'] =>
    worst(cuts.filter(hasMinority).map(({ bySide }) => bySide[side]!));
  return {
    store,
    configuration,
    kind,
    safety,
    service,
    class: name,
    pacelc: kind === 'store' ? `${PARTITIONED[name]}/E${ELSE[pacelc.class]}` : '',
    noFault,
    majority: worstOf(0),
    minority: worstOf(1),
    else: pacelc,
    losses,
    lossesBy,
    cuts,
    seeds,
    runs,
    ...definedFields(report, ['nodes', 'notes']),
  };
}

/**
 * The first half of Abadi's PACELC label: whether a store preserves availability (A) or consistency (C) during a
 * partition. `–` means neither, and `?` means unknown.
 */
const PARTITIONED: Readonly<Record<CapReport['class'], string>> = {
  AP: 'PA',
  CP: 'PC',
  'read-only': 'P–',
  neither: 'P–',
  inadequate: 'P?',
  undecided: 'P?',
  'depends on the bound': 'P?',
};
const ELSE: Readonly<Record<CapReport['pacelc']['class'], string>> = { L: 'L', C: 'C', neither: '–', undecided: '?' };
