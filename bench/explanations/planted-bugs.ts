import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { UsageError } from '../../base/errors.js';
import { protocols } from '../../harness/built-in-protocols.js';
import type { Scenario } from '../../harness/index.js';
import { loadScenario } from '../../host/input/loading/load.js';
import { loadOnce } from '../../host/input/loading/loaded-scenarios.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { DRAFT_SETS } from '../first-drafts/drafts.js';
import { progress } from '../terminal/command-line.js';

export interface PlantedBug {
  readonly protocol: string;
  readonly bug: string;
  /** The scenarios in which to search for a failure. */
  readonly scenarios: readonly Scenario[];
}

const GROUPS = ['tuning', 'held-out'] as const;

/** Returns the groups that the option `--only` selects. */
export function groupsNamed(only: string | undefined): (typeof GROUPS)[number][] {
  const groups = GROUPS.filter((group) => (only ?? group) === group);
  if (groups.length === 0) throw new Error(`--only: expected ${GROUPS.join(' or ')}, got ${only}`);
  return groups;
}

/** A third of the bugs is held out by its name, so that adding a bug moves no other. */
export function groupOf({ protocol, bug }: Pick<PlantedBug, 'protocol' | 'bug'>): (typeof GROUPS)[number] {
  return createHash('sha256').update(`${protocol}:${bug}`).digest()[0]! % 3 === 0 ? 'held-out' : 'tuning';
}

/** Each benchmark protocol is held out as a whole. */
export function groupOfDraft({ scenarios }: PlantedBug): (typeof GROUPS)[number] | undefined {
  const folder = dirname(scenarios[0]?.file ?? '');
  if (basename(dirname(folder)) !== 'first-drafts') return undefined;
  const [set = ''] = Object.entries(DRAFT_SETS).find(([, drafts]) => drafts.includes(basename(folder))) ?? [];
  return GROUPS.find((group) => set.endsWith(group));
}

/** @param target `catalogue`, one of its protocols, or a folder of scenario files */
export async function plantedBugsIn(target: string): Promise<PlantedBug[]> {
  const named = protocols.filter(({ name }) => target === 'catalogue' || target === name);
  if (named.length > 0)
    return named.flatMap(({ name: protocol, bugs }) =>
      Object.entries(bugs).map(([bug, { scenario }]) => ({
        protocol,
        bug,
        scenarios: [scenarioNamed(scenario) as Scenario],
      })),
    );
  if (statSync(target, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new Error(`expected catalogue, one of its protocols or a folder, got ${target}`);
  const byProtocol = Map.groupBy(await scenariosIn(target), ({ protocol }) => protocol.name);
  return [...byProtocol].flatMap(([protocol, scenarios]) =>
    Object.keys(scenarios[0]!.protocol.bugs).map((bug) => ({ protocol, bug, scenarios })),
  );
}

async function scenariosIn(folder: string): Promise<Scenario[]> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.includes('node_modules'))
    .map((name) => resolve(folder, name))
    .filter(isScenarioFile)
    .sort();
  const scenarios: Scenario[] = [];
  for (const file of files) {
    try {
      scenarios.push(await loadOnce(file, {}, loadScenario));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      progress(`skipped ${file}: ${error.message.split('\n')[0]}`);
    }
  }
  return scenarios;
}

function isScenarioFile(file: string): boolean {
  if (basename(file) === 'scenario.yaml') return true;
  const isModule = file.endsWith('.ts') && !file.endsWith('.test.ts');
  return isModule && readFileSync(file, 'utf8').includes('export const scenario');
}
