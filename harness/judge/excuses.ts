import { definedFields } from '../../base/maps.js';
import { isServed } from '../../engine/operations/is-served.js';
import { isEndless } from '../../engine/faults/fault.js';
import type { Fault, Micros, NodeSelector, NotChecked, OpeningPhase } from '../../engine/index.js';
import { isLiveness } from '../check/liveness.js';
import { declaredPermanent } from '../description/outage-policy.js';
import { descriptionOf } from '../description/system-description.js';
import { hasUnrepairedFault, permanentCrashesIn, unrepairedFaults } from '../faults/unrepaired-faults.js';
import { partialOutages, SERVICE_CAUSES } from '../warnings/liveness-report.js';
import { mayChangeMembers } from '../liveness/membership-requests.js';
import { patienceOf } from '../liveness/recovery-period.js';
import type { Added } from '../check/added.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { editAdvice } from '../wording/edit-advice.js';
import { nameList } from '../wording/name-list.js';
import type { Scenario } from '../schema/scenario.js';
import { faultPeriodOf, lengthFor, recoveryTimeOf } from '../swarm/plan-frame.js';
import type { SwarmPlan } from '../swarm/swarm-plan.js';
import { STUCK } from '../wording/warning.js';
import { findDuties, minoritiesOf } from './duties.js';
import type { JudgedSystem } from './profile.js';
import { findSoleServer } from './sole-server.js';
import { isOnTrial, withoutStorageFault, withStorageWarning, type TrialFault } from './storage-trials.js';
import { lostNodesOf, withLoadWarning, withOutageWarning, withVotersWarning } from './trial-warnings.js';
import { declaresLeader } from '../description/leader.js';

/** A run that has failed. Its plan has only the fuzzer's additions, so no excuse can remove a written fault. */
interface ExcuseFacts extends JudgedSystem {
  readonly plan: SwarmPlan;
  readonly run: ScenarioRun;
}

/** A way in which a plan can ask more of a system than its scenario does. */
interface Excuse {
  readonly name: string;
  readonly applies: (facts: ExcuseFacts) => boolean;
  readonly milder: (facts: ExcuseFacts) => SwarmPlan;
  /**
   * Set if the excuse would apply to its own milder plan, which therefore gets none. If that plan fails too, the next
   * excuse is tried.
   */
  readonly isLastChance?: true;
  /** Set for a fault that a correct system may assume away, so that any kind of failure can be due to it. */
  readonly coversSafety?: true;
}

/** An excuse gives a line for `not checked`, or adds a warning to the run of its milder plan. */
type Notice =
  | { readonly notChecked: (facts: ExcuseFacts) => NotChecked }
  | { readonly warn: (failed: ScenarioRun, passed: ScenarioRun, system: JudgedSystem) => ScenarioRun };

/** The number of served operations that show that service is normal again. */
const NORMAL_SERVICE_MIN = 20;

/** The first excuse that applies is taken. The page "Liveness" has the same table for users. */
export const EXCUSES: readonly (Excuse & Notice)[] = [
  {
    name: 'denied outage',
    // Only a plan that was stored before the setting was added has such an outage.
    applies: (facts) => hasOutage(facts) && declaredPermanent(facts.scenario) === false,
    milder: withoutOutage,
    notChecked: () => ({ check: "the plan's permanent outage", reason: 'the scenario has permanent: false' }),
  },
  {
    name: 'lost voters',
    // Two of five nodes are a minority, but if three nodes vote and two only learn, they can be most of the voters.
    applies: (facts) => hasOutage(facts) && facts.run.result.recovery?.lacksVoters === true,
    milder: withoutOutage,
    notChecked: () => ({ check: 'some permanent outages', reason: 'they left no majority of the voters' }),
  },
  { name: 'undeclared voters', applies: mayLackUnknownVoters, milder: withoutOutage, warn: withVotersWarning },
  {
    name: 'sole server',
    applies: (facts) => hasUnclaimedOutage(facts) && hasLostSoleServer(facts),
    milder: withoutOutage,
    notChecked: ({ scenario, profile }) => ({
      check: `service while ${profile(findSoleServer)} stays down`,
      reason:
        `only ${profile(findSoleServer)} serves requests, and the other nodes use no timer or clock to notice that it is down` +
        editAdvice(scenario, '; to require a failover, set swarm.permanent: true'),
    }),
  },
  {
    name: 'lost duty',
    // Two of six nodes are a minority, but not if they are two of the three acceptors.
    applies: (facts) => lostDutyOf(facts) !== undefined,
    milder: withoutOutage,
    notChecked: (facts) => lostDutyNotice(facts.scenario, lostDutyOf(facts)!),
  },
  {
    name: 'partial outage',
    // Service was late while the clients waited for something that the outage took away, such as a shard.
    applies: (facts) => hasUnclaimedOutage(facts) && hasCause(facts, SERVICE_CAUSES.partialOutage),
    milder: withoutOutage,
    notChecked: ({ scenario }) => partialOutages(scenario),
  },
  {
    name: 'backlog',
    // The limit does not allow for the backlog that another load leaves.
    applies: (facts) => isLateUnderOtherLoad(facts) && mayHaveBacklog(facts),
    milder: withOwnWorkload,
    notChecked: () => ({
      check: 'the time limit of progress under other loads',
      reason: "a run with a changed workload recovered late, so the scenario's own workload decided",
    }),
  },
  {
    name: 'deaf node',
    // Clients can spend the whole limit waiting for the deaf node, which is no fault of the others.
    applies: (facts) => hasCause(facts, SERVICE_CAUSES.late) && mayAskDeafNode(facts),
    milder: ({ plan }) => withClients(plan, { ...plan.added.clients, target: { nodes: { not: deafNodeOf(plan)! } } }),
    notChecked: () => ({
      check: 'the time limit of progress for clients of a deaf node',
      reason: 'a run recovered late, so clients that avoid that node decided',
    }),
  },
  {
    name: 'long outage',
    // The limits were chosen for shorter runs, and an exponential back-off can last as long again as the outage.
    applies: (facts) => mayRecoverLater(facts) && faultsEndOf(facts) > faultPeriodOf(facts.scenario).last,
    milder: withTwiceTheTime,
    notChecked: ({ scenario, run }) => ({
      check: `the time limit of ${run.violations[0]!.property} after long outages`,
      reason: `a run that outlasted "until" recovered late${editAdvice(scenario, '; raise "until" to enforce the limit')}`,
    }),
    isLastChance: true,
  },
  { name: 'unclaimed outage', applies: hasFailedTrial, milder: withoutOutage, warn: withOutageWarning },
  {
    name: 'other load',
    applies: (facts) => isLateUnderOtherLoad(facts) && hasLimitForOwnLoad(facts),
    milder: withOwnWorkload,
    warn: withLoadWarning,
  },
  { name: 'unclaimed failed sync', ...storageTrial('failedSyncs'), coversSafety: true },
  { name: 'unclaimed reordering', ...storageTrial('reorderedWrites'), coversSafety: true },
  { name: 'unclaimed tearing', ...storageTrial('tornWrites'), coversSafety: true },
  { name: 'unclaimed slow sync', ...storageTrial('slowSyncs') },
];

function storageTrial(fault: TrialFault): Pick<Excuse, 'applies' | 'milder'> & Notice {
  return {
    applies: (facts) => isOnTrial(fault, facts.scenario, facts.plan) && isConfirmed(facts),
    milder: ({ plan }) => withoutStorageFault(fault, plan),
    warn: (failed, passed) => withStorageWarning(fault, failed, passed),
  };
}

function hasCause({ run }: ExcuseFacts, cause: string): boolean {
  return run.violations[0]?.cause === cause;
}

/** An explicit plan also has the scenario's own crashes, but those have their restarts. */
function outageOf({ scenario, plan }: ExcuseFacts): Fault[] {
  return permanentCrashesIn(plan.added.faults ?? [], scenario).map(({ fault }) => fault);
}

function hasOutage(facts: ExcuseFacts): boolean {
  return outageOf(facts).length > 0;
}

/** Such an outage is a default of the fuzzer, and not a fault that the author claims to tolerate. */
function hasUnclaimedOutage(facts: ExcuseFacts): boolean {
  return hasOutage(facts) && declaredPermanent(facts.scenario) === undefined;
}

function hasFailedTrial(facts: ExcuseFacts): boolean {
  return hasUnclaimedOutage(facts) && lostNodesOf(facts.run).length > 0 && isConfirmed(facts) && isLossUnclear(facts);
}

/** Nodes that are alike must survive the loss of a minority. In other systems, only the author knows. */
function isLossUnclear({ scenario, run, profile }: ExcuseFacts): boolean {
  const { showsDuties, timeline, outages } = descriptionOf(scenario);
  const { script = [], clients } = scenario;
  // Such a scenario may need a particular node for its own requests or faults.
  if (script.length > 0 || timeline.hasLastingFault || typeof clients?.target === 'object') return true;
  if (!showsDuties) return outages.mode === 'trial' && !declaresLeader(scenario);
  const { groups, unclear } = profile(findDuties);
  const hasSeveralDuties = groups.filter(({ length }) => length > 1).length > 1;
  return hasSeveralDuties || lostNodesOf(run).some((node) => unclear.includes(node));
}

/** A failure whose plan could have ended early is first confirmed at full length, as the warning's repro will run. */
function isConfirmed({ plan, run }: ExcuseFacts): boolean {
  return run.verdict === 'ok' || plan.endOnRecoveryFrom === undefined;
}

/** With spares or after a change of membership, a minority of the nodes can be most of the voters. */
function mayLackUnknownVoters(facts: ExcuseFacts): boolean {
  const { scenario } = facts;
  const { result } = facts.run;
  if (!hasOutage(facts) || result.recovery?.knowsVoters !== false) return false;
  return (
    scenario.membership !== undefined || result.operations.some((operation) => mayChangeMembers(scenario, operation))
  );
}

function hasLostSoleServer({ run, profile }: ExcuseFacts): boolean {
  const server = profile(findSoleServer);
  if (server === null || run.result.history.some((event) => isServed(event) && event.node !== server)) return false;
  return lostNodesOf(run).includes(server);
}

/**
 * Returns the nodes of a duty of which too many stayed down. A selection claims that the system survives the loss of any
 * one of its nodes, or of a minority of each duty, and `permanent: true` that of any minority of all nodes.
 */
function lostDutyOf(facts: ExcuseFacts): readonly string[] | undefined {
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
  const advice = editAdvice(scenario, '; to require it, set swarm.permanent: true');
  return {
    check: `service while ${lost} down`,
    reason: `no other node sent such messages in a profiling run${advice}`,
  };
}

/** A selection claims the loss of any single node, and of no half. */
function lossInWords(duty: readonly string[], isSelected: boolean): string {
  if (isSelected && duty.length <= 2) return `${nameList(duty, 'or')} and another node stay`;
  if (duty.length === 1) return `${duty[0]} stays`;
  return `${isSelected && duty.length % 2 === 0 ? 'half' : 'most'} of ${nameList(duty, 'and')} stay`;
}

function withoutOutage(facts: ExcuseFacts): SwarmPlan {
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

function isLateUnderOtherLoad(facts: ExcuseFacts): boolean {
  return hasCause(facts, SERVICE_CAUSES.late) && hasChangedLoad(facts);
}

/** True if the scenario's limit was chosen for its own load, as its timeline or its final check was. */
function hasLimitForOwnLoad({ scenario }: ExcuseFacts): boolean {
  const { checksFinalState, timeline } = descriptionOf(scenario);
  return checksFinalState || timeline.exists;
}

function hasChangedLoad({ scenario, plan }: ExcuseFacts): boolean {
  const opening = plan.added.clients?.opening;
  if (opening === undefined || scenario.clients?.opening !== undefined) return false;
  return Object.keys(opening).length > Object.keys(openingWithoutLoad(plan) ?? {}).length;
}

/**
 * Another workload moves the schedule, so its run would also pass for a rare bug, such as elections that collide for
 * longer than the limit. A system has no backlog if it answers not even an old request, and then serves normally.
 */
function mayHaveBacklog({ scenario, run: { result, violations } }: ExcuseFacts): boolean {
  // The history does not show the work for which a property waits.
  if (violations[0]?.property !== 'progress') return true;
  const deadline = violations[0].time ?? Infinity;
  const served = beforeFinalReads(result)
    .history.filter(isServed)
    .map(({ time }) => time);
  // Replies that were merely delayed by the last fault arrive at the beginning of the limit.
  const isNearDeadline = (time: Micros): boolean => time <= deadline && time > deadline - patienceOf(scenario) / 2;
  const hasAnswered = [...served, ...(result.recovery?.lateReplies ?? [])].some(isNearDeadline);
  return hasAnswered || served.filter((time) => time > deadline).length < NORMAL_SERVICE_MIN;
}

/** Under a lasting fault, the opening phase also says from when the clients avoid the nodes that cannot serve them. */
function openingWithoutLoad({ added: { clients = {} } }: SwarmPlan): OpeningPhase | undefined {
  const { target, opening } = clients;
  if (typeof target !== 'object' || opening === undefined) return undefined;
  return { until: opening.until, ...definedFields(opening, ['target']) };
}

function withOwnWorkload({ plan }: ExcuseFacts): SwarmPlan {
  return withClients(plan, definedFields({ ...plan.added.clients, opening: openingWithoutLoad(plan) }));
}

function withClients(plan: SwarmPlan, clients: NonNullable<Added['clients']>): SwarmPlan {
  return { ...plan, added: { ...plan.added, clients } };
}

/** Returns the receiver of a lasting one-way partition. */
function deafNodeOf({ added }: SwarmPlan): NodeSelector | undefined {
  const lasting = unrepairedFaults(added.faults ?? []).find(({ fault }) => fault.do === 'partition')?.fault;
  return lasting?.do === 'partition' && 'to' in lasting.shape ? lasting.shape.to : undefined;
}

/** The fuzzer sends the clients to random running nodes only if the scenario leaves them a choice. */
function mayAskDeafNode({ scenario, plan, run }: ExcuseFacts): boolean {
  const target = plan.added.clients?.target;
  if (typeof target !== 'object' || typeof scenario.clients?.target === 'object') return false;
  const asksAnyNode = 'nodes' in target && typeof target.nodes === 'object' && 'random' in target.nodes;
  return asksAnyNode && deafNodeOf(plan) !== undefined && hasUnrepairedFault(run.result.struckFaults);
}

function mayRecoverLater({ run }: ExcuseFacts): boolean {
  const [first] = run.violations;
  if (first === undefined || !isLiveness(first)) return false;
  return first.property !== STUCK && first.cause !== SERVICE_CAUSES.stuck;
}

/** Returns the time for which `lengthFor` gives the run's length. The faults of a shrunk plan may end sooner. */
function faultsEndOf({ scenario, run }: ExcuseFacts): Micros {
  const planned = run.scenario.until - recoveryTimeOf(scenario);
  return run.scenario.plan === undefined ? planned : Math.min(planned, beforeFinalReads(run.result).quietSince);
}

/** A `heal` that finds nothing to end restarts the time limits. */
function withTwiceTheTime(facts: ExcuseFacts): SwarmPlan {
  const { scenario, plan } = facts;
  const { faults = [] } = plan.added;
  const at = 2 * faultsEndOf(facts);
  // Without a name, it would end a partition that lasts or that the user wrote.
  const written = scenario.faults ?? [];
  const needsName = faults.some(isEndless) || written.some((fault) => fault.do === 'partition');
  const heal: Fault = { do: 'heal', ...(needsName && { name: unusedName([...written, ...faults]) }), at };
  return {
    ...plan,
    added: { ...plan.added, faults: [...faults, heal], ...lengthFor(scenario, at) },
    ...(plan.endOnRecoveryFrom !== undefined && { endOnRecoveryFrom: at + 1 }),
  };
}

function unusedName(faults: readonly Fault[], name = 'none'): string {
  const isTaken = faults.some((fault) => fault.do === 'partition' && fault.name === name);
  return isTaken ? unusedName(faults, `${name}-at-all`) : name;
}
