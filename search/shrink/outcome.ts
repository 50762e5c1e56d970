import type { Micros, Violation } from '../../engine/index.js';
import type { Scenario, ScenarioRun } from '../../scenarios/index.js';
import { OnlineProperties } from '../../scenarios/check/online-properties.js';
import { nodesOf } from '../../scenarios/schema/scenario.js';
import { beginningOf, causeOf } from './cause.js';
import type { TimedChoices } from './timed-choices.js';

/** What a run did, as far as shrinking needs to know it. */
export interface Outcome {
  /** See `causeOf`; null where it did not fail. */
  readonly cause: string | null;
  /** When it failed, or ended. */
  readonly at: Micros;
  /**
   * Is something broken that should have happened by the end? It does not happen either where a partition lasts for ever, or a run ends too
   * soon, and that would be another cause.
   */
  readonly isMissing: boolean;
  /** Where something is missing: since when the system had time for it. */
  readonly peaceFrom: Micros;
  /** The marks that protocol code made, each once. */
  readonly marks: readonly string[];
  /** How long it was. */
  readonly events: number;
  /** Of a candidate that took its choices from another run, and failed: those that it made. */
  readonly choices?: TimedChoices;
}

export function outcomeOf(run: ScenarioRun): Outcome {
  const [first] = run.violations;
  const { marks, events, virtualTime } = run.result;
  const counted = { cause: causeOf(run), marks: [...marks.keys()], events };
  if (first !== undefined && isMissing(run, first)) {
    // Replicas that have not converged are one failure, whichever values they have.
    const cause = counted.cause && (first.evidence === undefined ? beginningOf(counted.cause) : first.property);
    return { ...counted, cause, isMissing: true, ...timeForIt(run, first) };
  }
  // A history is refuted by its operations together, and some that confirm it may be answered later than those that are named.
  const isOfHistory = first?.evidence !== undefined && first.event === undefined;
  const at = (isOfHistory ? undefined : first?.time) ?? virtualTime;
  return { ...counted, isMissing: false, at, peaceFrom: at };
}

function isMissing({ scenario, weaker }: ScenarioRun, { property, node }: Violation): boolean {
  const { protocol, properties = [] } = scenario;
  const invariant = protocol.invariants?.find(({ name }) => name === property);
  // An invariant that looks at the end as well may break before, by the step of a node.
  if (invariant !== undefined) return invariant.atEnd !== undefined && node === undefined;
  const own = properties.filter((one) => (one.name ?? one.property) === property);
  // What a single event breaks has happened. Anything else may still come.
  if (own.length > 0) return !new OnlineProperties(own, nodesOf(scenario)).names.includes(property);
  if (property === 'progress') return true;
  // Replicas may still come to agree; reads that contradict each other do so for good.
  const pattern = weaker?.levels.find(({ level }) => level === property)?.evidence?.pattern ?? 'Diverged';
  return settleOf(scenario) !== undefined && pattern === 'Diverged';
}

/** The system had this stretch of time to recover: as long as the scenario allows, or all after the last fault and request. */
function timeForIt(
  { scenario, result }: ScenarioRun,
  { property, time, evidence }: Violation,
): Pick<Outcome, 'peaceFrom' | 'at'> {
  const settle = evidence === undefined ? undefined : settleOf(scenario);
  const allowed = property === 'progress' ? scenario.progress : settle;
  if (allowed !== undefined && time !== undefined) return { peaceFrom: Math.max(0, time - allowed), at: time };
  return { peaceFrom: Math.max(result.quietSince, result.operations.at(-1)?.at ?? 0), at: result.virtualTime };
}

/** The time that the scenario's check gives replicas to agree. */
export function settleOf({ check }: Scenario): Micros | undefined {
  return check !== undefined && 'settle' in check ? check.settle : undefined;
}
