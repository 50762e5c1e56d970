import { firstThatNames, isBugScenario, NO_BUG } from '../../report/planted-bug.js';
import type { Settings } from '../../scenarios/index.js';

interface BugFlags {
  readonly bug?: string;
  readonly set?: Settings;
  /** A note for the user, set if a bug was enabled by default. */
  readonly bugNote?: string;
}

/**
 * Resolves which planted bug to run a scenario with. An explicit `bug` wins. Otherwise a scenario named `…/bug-…` gets
 * the first planted bug that refers to it. Other scenarios that can show a bug are also useful without it, so they run
 * unchanged.
 */
export async function withPlantedBug<Flags extends BugFlags>(target: string, flags: Flags): Promise<Flags> {
  const { bug: asked, ...others } = flags;
  if (asked === NO_BUG) {
    if (!(await hasBugField(target))) return others as Flags;
    return { ...others, set: { ...flags.set, bug: NO_BUG } } as unknown as Flags;
  }
  if (asked !== undefined || !isBugScenario(target)) return flags;
  const bug = await bugShownBy(target);
  if (bug === undefined) return flags;
  const bugNote = `this scenario enables the planted bug ${bug}; use --bug ${NO_BUG} to run without it`;
  return { ...flags, bug, bugNote };
}

/**
 * True if the scenario has its own `bug` field. Such a bug is disabled by a setting, so that traces and repros record
 * it.
 */
async function hasBugField(target: string): Promise<boolean> {
  if (isBugScenario(target)) return false;
  if (target === '-') return true;
  const { loadScenario } = await import('./load.js');
  const loaded = await loadScenario(target);
  return loaded.kind === 'scenario' && loaded.bug !== undefined;
}

async function bugShownBy(target: string): Promise<string | undefined> {
  const { protocols } = await import('../../scenarios/registry.js');
  return protocols.map(({ bugs }) => firstThatNames(target, bugs)).find((bug) => bug !== undefined);
}
