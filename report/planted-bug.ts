import type { AnyProtocol } from '../engine/index.js';
import type { Settings } from '../scenarios/index.js';

/** What `--bug` takes to run a scenario that shows a planted bug without it. */
const NO_BUG = 'none';

/** What `--bug` says in the help of every command that has it. */
export const BUG_HELP = `switch on a planted bug; ${NO_BUG} runs a scenario without its own`;

interface BugFlags {
  readonly bug?: string;
  readonly set?: Settings;
  /** Told to the user, where a bug was switched on that was not asked for. */
  readonly bugNote?: string;
}

/** Is this a scenario of the catalogue that is there to show a planted bug? Files have an ending, and their bugs are asked for. */
export function isBugScenario(target: string): boolean {
  return /^[^.]+\/bug-[^.]+$/.test(target);
}

/**
 * The options of a command with the bug that its scenario is run with: the one that was asked for; else, in a scenario
 * `…/bug-…`, the first planted bug of its protocol that names the scenario. Other scenarios that show bugs teach something
 * without them as well, and are run as they are.
 */
export async function withPlantedBug<Flags extends BugFlags>(target: string, flags: Flags): Promise<Flags> {
  const { bug: asked, ...others } = flags;
  if (asked === NO_BUG) {
    if (!(await saysItsBug(target))) return others as Flags;
    return { ...others, set: { ...flags.set, bug: NO_BUG } } as unknown as Flags;
  }
  if (asked !== undefined || !isBugScenario(target)) return flags;
  const bug = await bugShownBy(target);
  if (bug === undefined) return flags;
  const bugNote = `this scenario shows the planted bug ${bug}; --bug ${NO_BUG} runs it without`;
  return { ...flags, bug, bugNote };
}

/** Does the scenario itself have a `bug`? That one is switched off by a setting, so that traces and repros know of it. */
async function saysItsBug(target: string): Promise<boolean> {
  if (isBugScenario(target)) return false;
  if (target === '-') return true;
  const { loadScenario } = await import('../node/loading/load.js');
  const loaded = await loadScenario(target);
  return loaded.kind === 'scenario' && loaded.bug !== undefined;
}

async function bugShownBy(target: string): Promise<string | undefined> {
  const { protocols } = await import('../scenarios/registry.js');
  return protocols.map(({ bugs }) => firstThatNames(target, bugs)).find((bug) => bug !== undefined);
}

function firstThatNames(scenario: string, bugs: AnyProtocol['bugs']): string | undefined {
  return Object.entries(bugs).find(([, planted]) => planted.scenario === scenario)?.[0];
}

/** The command that shows a bug of a protocol in the scenario that it names; where it comes by itself it is not said. */
export function showingLine(bugs: AnyProtocol['bugs'], bug: string, scenario: string): string {
  const byItself = isBugScenario(scenario) && firstThatNames(scenario, bugs) === bug;
  return `npx splitbrain run ${scenario}${byItself ? '' : ` --bug ${bug}`}`;
}

/** What `--bug` must say to run a target with this bug, or without any where one would come by itself. */
export function bugToName(target: string, bug: string | undefined): string | undefined {
  return bug ?? (isBugScenario(target) ? NO_BUG : undefined);
}
