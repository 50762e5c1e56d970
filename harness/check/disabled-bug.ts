import type { NotChecked, SimulationConfig } from '../../engine/index.js';
import { partsOf } from '../../engine/layout/parts-of.js';
import { splitQualified } from '../../engine/protocol/system-layout.js';
import type { ScenarioRun } from './scenario-run.js';

/** The fields that a scenario and a simulation's configuration have in common. */
interface Configured extends Pick<SimulationConfig, 'protocol' | 'nodes'> {
  readonly options?: SimulationConfig['options'] | undefined;
  readonly nodeOptions?: SimulationConfig['nodeOptions'] | undefined;
  readonly faults?: SimulationConfig['faults'] | undefined;
}

/** Returns an entry if the options of every node that has this planted bug keep it from showing. */
export function disabledBug(config: Configured, bug: string | undefined): NotChecked[] {
  const { options = {}, nodeOptions = {}, faults = [] } = config;
  // An upgrade may change the options, or the protocol itself.
  if (bug === undefined || faults.some((fault) => fault.do === 'upgrade')) return [];
  const reasons = partsOf(config).flatMap(({ name, protocol, copies }) => {
    const planted = Object.entries(protocol.bugs).find(([own]) => own === nameIn(name, bug))?.[1];
    if (planted === undefined) return [];
    const given = Object.entries(options).map(([option, value]) => [nameIn(name, option), value]);
    const shared = { ...(protocol.options as object), ...Object.fromEntries(given) };
    const nodes = copies.flatMap((copy) => copy.nodes);
    return nodes.map((node) => planted.disabled?.({ ...shared, ...nodeOptions[node] }) ?? null);
  });
  const [reason] = reasons;
  if (reason === undefined || reason === null || reasons.includes(null)) return [];
  return [{ check: `the planted bug ${bug}`, reason: `it is disabled, because ${reason}`, code: 'disabled-bug' }];
}

/** Like `disabledBug`, for a passing run with the options and the faults that were added to its scenario. */
export function disabledBugOfRun(run: Pick<ScenarioRun, 'scenario' | 'added' | 'bug' | 'verdict'>): NotChecked[] {
  const { scenario, added, bug, verdict } = run;
  if (verdict !== 'ok' || bug === undefined) return [];
  const options = { ...scenario.options, ...added.options };
  return disabledBug({ ...scenario, options, faults: [...(scenario.faults ?? []), ...(added.faults ?? [])] }, bug);
}

/** Removes this part's qualifier from a name such as `db/preVote`. */
function nameIn(part: string, name: string): string {
  const [qualifier, bare] = splitQualified(name);
  return qualifier === part ? bare : name;
}
