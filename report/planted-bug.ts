import type { AnyProtocol } from '../engine/index.js';

/** What `--bug` takes to run a scenario that shows a planted bug without it. */
export const NO_BUG = 'none';

/** Is this a scenario of the catalogue that is there to show a planted bug? Files have an ending, and their bugs are asked for. */
export function isBugScenario(target: string): boolean {
  return /^[^.]+\/bug-[^.]+$/.test(target);
}

export function firstThatNames(scenario: string, bugs: AnyProtocol['bugs']): string | undefined {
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
