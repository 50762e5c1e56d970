import { firstThatNames, isBugScenario, NO_BUG } from '../report/planted-bug.js';
import type { Settings } from '../scenarios/index.js';

/** What `--bug` says in the help of every command that has it. */
export const BUG_HELP = `switch on a planted bug; ${NO_BUG} runs a scenario without its own`;

interface BugFlags {
  readonly bug?: string;
  readonly set?: Settings;
  /** Told to the user, where a bug was switched on that was not asked for. */
  readonly bugNote?: string;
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
