import type { Experiment } from '../../../harness/index.js';
import type { ScenarioDefinition } from '../../../harness/schema/scenario.js';
import { isBugScenario } from '../../../analysis/report/planted-bug.js';
import { folderNamed } from '../../../scenarios/folder-named.js';
import { loaders } from '../../../scenarios/generated/loaders.js';
import { scenarioInFolder } from './scenario-in-folder.js';

type Definition = Pick<ScenarioDefinition, 'name' | 'faults' | 'expects' | 'clients' | 'check'>;
type Preference = (definition: Definition) => boolean;

const named =
  (ending: string): Preference =>
  ({ name }) =>
    name.endsWith(`/${ending}`);
const survivesFaults: Preference = ({ faults = [], expects = 'ok' }) => faults.length > 0 && expects === 'ok';
const checksUnderFaults: Preference = (definition) =>
  survivesFaults(definition) && definition.check !== undefined && !definition.name.includes('/stormy');
const hasRate: Preference = ({ clients }) => clients?.rate !== undefined;

/** For each use, the scenarios that suit it, best first. If a folder has none of them, its first entry is taken. */
const PREFERENCES = {
  run: [checksUnderFaults, named('intro'), survivesFaults],
  story: [named('intro-with-crash'), named('intro'), checksUnderFaults, survivesFaults],
  open: [named('intro'), checksUnderFaults, survivesFaults],
  fuzz: [named('stormy-replies'), named('stormy'), survivesFaults],
  explore: [named('happy-path')],
  capacity: [hasRate],
} satisfies Record<string, readonly Preference[]>;

export type ScenarioUse = keyof typeof PREFERENCES;

/**
 * Returns the scenario that a user means by the name of a protocol or of a folder. Any other target is returned as it
 * is, apart from the spelling of a protocol in it: `2pc/stormy` gives `two-phase-commit/stormy`.
 *
 * @param bug a planted bug that the scenario should expose
 * @throws UsageError if the target is a folder with several scenarios or none, and names no protocol
 */
export async function chooseScenario(target: string, use: ScenarioUse, bug?: string): Promise<string> {
  const folder = folderNamed(target);
  if (folder === undefined) return (await catalogueName(target)) ?? scenarioInFolder(target) ?? target;
  // The user's own `raft` folder takes precedence over the built-in protocol.
  const own = scenarioInFolder(target, { mayBeEmpty: true });
  if (own !== undefined) return own;
  // A bug's scenario relies on its timing, which exploration discards, and often has no requests.
  const exposing = use === 'explore' ? undefined : await scenarioForBug(folder, bug);
  return exposing ?? builtInScenario(folder, use);
}

/** Returns the scenario in a folder of the catalogue that suits a use best. */
export async function builtInScenario(folder: string, use: ScenarioUse): Promise<string> {
  return preferredScenario(await entriesOf(folder), PREFERENCES[use]);
}

async function entriesOf(folder: string): Promise<readonly (Definition | Experiment)[]> {
  return (await loaders.get(folder)!()).scenarios;
}

async function catalogueName(target: string): Promise<string | undefined> {
  const [prefix = '', ...rest] = target.split('/');
  const folder = folderNamed(prefix);
  // Most targets are spelled correctly, and the main thread should not load their protocol to find that out.
  if (folder === undefined || folder === prefix) return undefined;
  const name = [folder, ...rest].join('/');
  return (await entriesOf(folder)).find((entry) => entry.name === name)?.name;
}

async function scenarioForBug(protocol: string, bug: string | undefined): Promise<string | undefined> {
  if (bug === undefined) return undefined;
  const { protocols } = await import('../../../harness/built-in-protocols.js');
  return protocols.find(({ name }) => name === protocol)?.bugs[bug]?.scenario;
}

function preferredScenario(entries: readonly (Definition | Experiment)[], preferences: readonly Preference[]): string {
  const scenarios = entries.filter((entry): entry is Definition => !('run' in entry) && !isBugScenario(entry.name));
  const [best = entries[0]!] = preferences.flatMap((suits) => scenarios.filter(suits));
  return best.name;
}
