import { followsRecovery, isLiveness } from '../check/liveness.js';
import { declaredPermanent } from '../description/outage-policy.js';
import { permanentCrashesIn } from '../faults/unrepaired-faults.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { editAdvice } from '../wording/edit-advice.js';

const PERMANENT_OUTAGE = 'a node stayed down for good';
const OUTAGE_ADVICE = '; if the system is not meant to fail over, set swarm.permanent: false';
const UNDONE_STEP = 'a crash lost the writes of a step that the invariant had already seen';
const UNDONE_ADVICE =
  '; if it remembers stored decisions, read node.synced in place of node.durable, or set swarm.disk: false';

/** Names the defaults of the fuzzer that may explain a violation in a system that works as its author meant it to. */
export function faultModelNotes(run: ScenarioRun): string[] {
  const [violation] = run.violations;
  if (violation === undefined || run.bug !== undefined) return [];
  // A recovery period restarts every node.
  if (followsRecovery(run, violation)) return [];
  if (isLiveness(violation))
    return hasDefaultOutage(run) ? [PERMANENT_OUTAGE + editAdvice(run.scenario, OUTAGE_ADVICE)] : [];
  const isInvariant = run.scenario.protocol.invariants?.some(({ name }) => name === violation.property) === true;
  return isInvariant && run.result.undoneSteps !== undefined
    ? [UNDONE_STEP + editAdvice(run.scenario, UNDONE_ADVICE)]
    : [];
}

/** True if the run has a permanent crash, which neither the scenario's `swarm` nor its protocol has asked for. */
function hasDefaultOutage({ scenario, added }: ScenarioRun): boolean {
  const faults = added.faults ?? scenario.plan?.faults ?? [];
  return declaredPermanent(scenario) === undefined && permanentCrashesIn(faults, scenario).length > 0;
}
