import { isEndless } from '../../engine/faults/fault.js';
import { isAboutService } from '../check/progress.js';
import type { ScenarioRun } from './scenario-run.js';

const PERMANENT_OUTAGE =
  'a node stayed down for good; if the system is not meant to fail over, set swarm.permanent: false';
const UNDONE_MARK =
  'a mark counts even if a crash loses the unsynced writes of its step; if it stands for a stored decision, record it ' +
  'after the sync, or set swarm.disk: false';

/** Names the defaults of the fuzzer that may explain a violation in a system that works as its author meant it to. */
export function faultModelNotes(run: ScenarioRun): string[] {
  const { scenario, added, violations } = run;
  const { plan, protocol } = scenario;
  const property = violations[0]?.property;
  if (property === undefined || run.bug !== undefined) return [];
  const crashes = (added.faults ?? plan?.faults ?? []).filter((fault) => fault.do === 'crash');
  const isOutageDeclared = (scenario.swarm?.permanent ?? protocol.faultModel?.permanent) !== undefined;
  if (isAboutService(property)) return crashes.some(isEndless) && !isOutageDeclared ? [PERMANENT_OUTAGE] : [];
  return crashes.length > 0 && mayRestOnUndoneMark(run, property) ? [UNDONE_MARK] : [];
}

function mayRestOnUndoneMark({ scenario, added, result }: ScenarioRun, property: string): boolean {
  const { plan, properties = [] } = scenario;
  const isAboutEvents = properties.some((own) => (own.name ?? own.property) === property);
  const hasSlowSyncs = (added.disk ?? plan?.disk)?.syncLatency !== undefined;
  return isAboutEvents && hasSlowSyncs && result.marks.size > 0;
}
