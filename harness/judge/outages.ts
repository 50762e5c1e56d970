import { isServed } from '../../engine/operations/is-served.js';
import type { Fault, NotChecked } from '../../engine/index.js';
import { declaredPermanent } from '../description/outage-policy.js';
import { descriptionOf } from '../description/system-description.js';
import { hasUnrepairedFault, permanentCrashesIn } from '../faults/unrepaired-faults.js';
import { mayChangeMembers } from '../liveness/membership-requests.js';
import { editAdvice } from '../wording/edit-advice.js';
import { nameList } from '../wording/name-list.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import type { SwarmPlan } from '../swarm/swarm-plan.js';
import { findDuties, minoritiesOf } from './duties.js';
import { findSoleServer } from './sole-server.js';
import { lostNodesOf } from './trial-warnings.js';
import { declaresLeader } from '../description/leader.js';
import { isConfirmed, withClients, type ExcuseFacts } from './excuse-facts.js';
import { namedBy } from '../faults/named-by.js';
import type { ScenarioRun } from '../check/scenario-run.js';

/** An explicit plan also has the scenario's own crashes, but those have their restarts. */
function outageOf({ scenario, plan }: ExcuseFacts): Fault[] {
  return permanentCrashesIn(plan.added.faults ?? [], scenario).map(({ fault }) => fault);
}

export function hasOutage(facts: ExcuseFacts): boolean {
  return outageOf(facts).length > 0;
}

/** Such an outage is a default of the fuzzer, and not a fault that the author claims to tolerate. */
export function hasUnclaimedOutage(facts: ExcuseFacts): boolean {
  return hasOutage(facts) && declaredPermanent(facts.scenario) === undefined;
}

export function hasFailedTrial(facts: ExcuseFacts): boolean {
  return hasUnclaimedOutage(facts) && lostNodesOf(facts.run).length > 0 && isConfirmed(facts) && isLossUnclear(facts);
}

/** Nodes that are alike must survive the loss of a minority. In other systems, only the author knows. */
function isLossUnclear({ scenario, run, profile }: ExcuseFacts): boolean {
  const { showsDuties, timeline } = descriptionOf(scenario);
  if (timeline.hasLastingFault || mayNeedParticularNode(scenario, run)) return true;
  if (!showsDuties) return !declaresLeader(scenario);
  const { groups, unclear } = profile(findDuties);
  const hasSeveralDuties = groups.filter(({ length }) => length > 1).length > 1;
  return hasSeveralDuties || lostNodesOf(run).some((node) => unclear.includes(node));
}

/**
 * Clients may be tied to some of the nodes. A final check may need a scripted request that went to a lost one, or may
 * have a deadline while the written faults take further nodes away.
 */
function mayNeedParticularNode(scenario: Scenario, { violations }: ScenarioRun): boolean {
  const { script = [], faults = [], clients } = scenario;
  if (script.length + faults.length > 0 && violations.some(({ kind }) => kind !== 'service')) return true;
  if (typeof clients?.target !== 'object') return false;
  const targets = namedBy(scenario, clients.target.nodes);
  return nodesOf(scenario).some((node) => targets?.has(node) !== true);
}

/** With spares or after a change of membership, a minority of the nodes can be most of the voters. */
export function mayLackUnknownVoters(facts: ExcuseFacts): boolean {
  const { scenario } = facts;
  const { result } = facts.run;
  if (!hasOutage(facts) || result.recovery?.knowsVoters !== false) return false;
  return (
    scenario.membership !== undefined || result.operations.some((operation) => mayChangeMembers(scenario, operation))
  );
}

export function hasLostSoleServer({ run, profile }: ExcuseFacts): boolean {
  const server = profile(findSoleServer);
  if (server === null || run.result.history.some((event) => isServed(event) && event.node !== server)) return false;
  return lostNodesOf(run).includes(server);
}

/**
 * Returns the nodes of a duty of which too many stayed down. A selection claims that the system survives the loss of any
 * one of its nodes, or of a minority of each duty, and `permanent: true` that of any minority of all nodes.
 */
export function lostDutyOf(facts: ExcuseFacts): readonly string[] | undefined {
  const { showsDuties, outages } = descriptionOf(facts.scenario);
  if (!showsDuties || !hasOutage(facts)) return undefined;
  const lost = lostNodesOf(facts.run);
  const isClaimed = !hasUnclaimedOutage(facts) && (outages.selected === undefined || lost.length < 2);
  if (isClaimed) return undefined;
  const duties = facts.profile(findDuties);
  const lostOf = (duty: readonly string[]): number => duty.filter((node) => lost.includes(node)).length;
  if (outages.selected !== undefined)
    return minoritiesOf(duties, outages.selected).find(({ duty, minority }) => lostOf(duty) > minority)?.duty;
  return duties.groups.find((group) => 2 * lostOf(group) > group.length);
}

/** Returns the line for nodes without most of which no service is required. */
export function lostDutyNotice(scenario: Scenario, duty: readonly string[]): NotChecked {
  const lost = lossInWords(duty, descriptionOf(scenario).outages.selected !== undefined);
  const advice = editAdvice(scenario, '; to require a failover, set swarm.permanent: true');
  return {
    check: `service while ${lost} down`,
    reason: `no other node seems able to take over${advice}`,
  };
}

/** A selection claims the loss of any single node, and of no half. */
function lossInWords(duty: readonly string[], isSelected: boolean): string {
  if (isSelected && duty.length <= 2) return `${nameList(duty, 'or')} and another node stay`;
  if (duty.length === 1) return `${duty[0]} stays`;
  return `${isSelected && duty.length % 2 === 0 ? 'half' : 'most'} of ${nameList(duty, 'and')} stay`;
}

export function withoutOutage(facts: ExcuseFacts): SwarmPlan {
  const { scenario, plan } = facts;
  const outage = outageOf(facts);
  const { faults = [] } = plan.added;
  const isKept = (fault: Fault): boolean => !outage.includes(fault);
  const drawn = plan.drawn.filter((_, i) => isKept(faults[i]!));
  const families = plan.families.filter((family) => drawn.includes(family));
  const kept = faults.filter(isKept);
  const healed = { ...plan, drawn, families, added: { ...plan.added, faults: kept } };
  // Clients that ask any running node are slower than those that follow the leader, and only a lasting fault needs them.
  const { target, ...others } = plan.added.clients ?? {};
  return typeof target === 'object' && !hasUnrepairedFault(kept, scenario) ? withClients(healed, others) : healed;
}
