// Counts how often the default report shows the step and the line of a planted bug: `npm run bench -- explanations`.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { keyFindingsOf } from '../diagnosis/explain/chain.js';
import { decisiveBugStep } from '../diagnosis/explain/mistake.js';
import type { ChainLink, Repro, Suspect } from '../diagnosis/index.js';
import { scenarioOf } from '../diagnosis/repro/run-repro.js';
import { loadScenario } from '../runner/input/loading/load.js';
import { loadOnce } from '../runner/input/loading/loaded-scenarios.js';
import { sourceLinesOf } from '../runner/input/loading/user-sources.js';
import { locatedSuspects } from '../runner/workers/jobs/step-sources.js';
import { exitWithUsage, positiveOption, print, progress, settingsOrUsage } from './terminal/command-line.js';
import { groupOf, groupsNamed, plantedBugsIn, type PlantedBug } from './explanations/planted-bugs.js';
import { shrunkRepro } from './explanations/shrunk-repro.js';

const USAGE = `usage: npm run bench -- explanations [catalogue | PROTOCOL | FOLDER …]
  [--only tuning|held-out] [--repros .splitbrain/explanations] [--seconds 3] [--json]`;
/** A suspect counts if it is at most this many lines from a line that asks for the bug. */
const NEAR_LINES = 5;

interface Row {
  readonly name: string;
  readonly group: string;
  /** The event at which the failure first needs the bug. Null if no failure that needs it was found. */
  readonly step: number | null;
  readonly hasStep?: boolean;
  /** The rank of the first suspect that is near the mistake, from 1, or 0 if none is. */
  readonly rank?: number;
}

const options = settingsOrUsage(USAGE, () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      only: { type: 'string' },
      repros: { type: 'string', default: '.splitbrain/explanations' },
      seconds: { type: 'string', default: '3' },
      json: { type: 'boolean' },
    },
  });
  const seconds = positiveOption('seconds', values.seconds);
  const groups = groupsNamed(values.only);
  return { ...values, seconds, groups, targets: positionals.length > 0 ? positionals : ['catalogue'] };
});

async function measure(planted: PlantedBug): Promise<Row> {
  const { protocol, bug } = planted;
  const row = { name: `${protocol}:${bug}`, group: groupOf(planted) };
  progress(row.name);
  const repro = await shrunkRepro(planted, join(options.repros, row.group, `${protocol}.${bug}.json`), options.seconds);
  return { ...row, ...(repro === null ? { step: null } : await score(repro, bug)) };
}

async function score(repro: Repro, bug: string): Promise<Omit<Row, 'name' | 'group'>> {
  const scenario = await loadOnce(repro.file ?? repro.scenario, {}, loadScenario);
  const { plan: _, ...rest } = repro;
  const step = decisiveBugStep(scenarioOf(scenario, repro), rest, {});
  if (step === null) return { step };
  const { keySteps, suspects } = keyFindingsOf(scenario, repro, {});
  const rank = locatedSuspects(suspects).findIndex((suspect) => isNear(suspect, bug)) + 1;
  return { step, hasStep: keySteps.some((link) => eventsOf(link).includes(step)), rank };
}

function eventsOf({ event, events = [] }: ChainLink): number[] {
  return [event, ...events];
}

function isNear({ file, line }: Suspect, bug: string): boolean {
  const around = sourceLinesOf(file).slice(Math.max(0, line - 1 - NEAR_LINES), line + NEAR_LINES);
  return around.some((text) => text.replaceAll('"', "'").includes(`.bug('${bug}')`));
}

function summaryOf(group: string, all: readonly Row[]): string {
  const own = all.filter((row) => row.group === group);
  const failed = own.filter(({ step }) => step !== null);
  const fraction = (counts: (row: Row) => boolean): string => {
    const { length } = failed.filter(counts);
    return `${length} (${Math.round((100 * length) / Math.max(1, failed.length))} %)`;
  };
  const fractions = [({ hasStep }: Row) => hasStep!, ({ rank }: Row) => rank! > 0, ({ rank }: Row) => rank === 1];
  return `| ${[group, own.length, failed.length, ...fractions.map(fraction)].join(' | ')} |`;
}

const rows: Row[] = [];
for (const target of options.targets) {
  const bugs = await plantedBugsIn(target).catch((error: Error) => exitWithUsage(`${error.message}\n${USAGE}`));
  for (const planted of bugs) if (options.groups.includes(groupOf(planted))) rows.push(await measure(planted));
}
if (options.json) print(JSON.stringify(rows));
else {
  print('| Group | Bugs | Failures | Step in the report | A suspect is near | The first suspect is near |');
  print('| --- | --- | --- | --- | --- | --- |');
  for (const group of options.groups) print(summaryOf(group, rows));
}
