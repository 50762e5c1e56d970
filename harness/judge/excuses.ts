import { definedFields } from '../../base/maps.js';
import { isServed } from '../../engine/operations/is-served.js';
import { isEndless } from '../../engine/faults/fault.js';
import type { Fault, Micros, NodeSelector, NotChecked, OpeningPhase } from '../../engine/index.js';
import { isLiveness } from '../check/liveness.js';
import { declaredPermanent } from '../description/outage-policy.js';
import { descriptionOf } from '../description/system-description.js';
import { hasUnrepairedFault, unrepairedFaults } from '../faults/unrepaired-faults.js';
import { partialOutages, SERVICE_CAUSES } from '../warnings/liveness-report.js';
import { patienceOf } from '../liveness/recovery-period.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { editAdvice } from '../wording/edit-advice.js';
import { faultPeriodOf, lengthFor, recoveryTimeOf } from '../swarm/plan-frame.js';
import type { SwarmPlan } from '../swarm/swarm-plan.js';
import { STUCK } from '../wording/warning.js';
import type { JudgedSystem } from './profile.js';
import { findSoleServer } from './sole-server.js';
import { isOnTrial, withoutStorageFault, withStorageWarning, type TrialFault } from './storage-trials.js';
import { withLoadWarning, withOutageWarning, withVotersWarning } from './trial-warnings.js';
import { hasCause, isConfirmed, withClients, type ExcuseFacts } from './excuse-facts.js';
import {
  hasFailedTrial,
  hasLostSoleServer,
  hasOutage,
  hasUnclaimedOutage,
  lostDutyNotice,
  lostDutyOf,
  mayLackUnknownVoters,
  withoutOutage,
} from './outages.js';

/** Something on which a correct design may rely, and which a plan of the fuzzer can break. */
interface DesignAssumption {
  readonly name: string;
  /** Returns the plan without the breach. */
  readonly milder: (facts: ExcuseFacts) => SwarmPlan;
  readonly reasons: readonly Reason[];
  /**
   * Set if a reason would also apply to the milder plan, which therefore gets no excuse. If that plan fails too, the
   * next reason is tried.
   */
  readonly isLastChance?: true;
  /** Set for a fault that a correct system may assume away, so that any kind of failure can be due to it. */
  readonly coversSafety?: true;
}

/** A reason to think that a system relies on an assumption, and that its failure is therefore excused. */
type Reason = Notice & {
  readonly name: string;
  readonly applies: (facts: ExcuseFacts) => boolean;
};

/** An excuse gives a line for `not checked`, or adds a warning to the run of its milder plan. */
type Notice =
  | { readonly notChecked: (facts: ExcuseFacts) => NotChecked }
  | { readonly warn: (failed: ScenarioRun, passed: ScenarioRun, system: JudgedSystem) => ScenarioRun };

/** The number of served operations that show that service is normal again. */
const NORMAL_SERVICE_MIN = 20;

/** The page "Strategies and milder plans" has the same table, with the same names. */
export const DESIGN_ASSUMPTIONS: readonly DesignAssumption[] = [
  {
    name: 'Needed nodes return',
    milder: withoutOutage,
    reasons: [
      {
        name: 'denied outage',
        // Only a plan that was stored before the setting was added has such an outage.
        applies: (facts) => hasOutage(facts) && declaredPermanent(facts.scenario) === false,
        notChecked: () => ({ check: "the plan's permanent outage", reason: 'the scenario has permanent: false' }),
      },
      {
        name: 'lost voters',
        // Two of five nodes are a minority, but if three nodes vote and two only learn, they can be most of the voters.
        applies: (facts) => hasOutage(facts) && facts.run.result.recovery?.lacksVoters === true,
        notChecked: () => ({ check: 'some permanent outages', reason: 'they left no majority of the voters' }),
      },
      {
        name: 'sole server',
        applies: (facts) => hasUnclaimedOutage(facts) && hasLostSoleServer(facts),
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
        notChecked: (facts) => lostDutyNotice(facts.scenario, lostDutyOf(facts)!),
      },
      {
        name: 'partial outage',
        // Service was late while the clients waited for something that the outage took away, such as a shard.
        applies: (facts) => hasUnclaimedOutage(facts) && hasCause(facts, SERVICE_CAUSES.partialOutage),
        notChecked: ({ scenario }) => partialOutages(scenario),
      },
      { name: 'undeclared voters', applies: mayLackUnknownVoters, warn: withVotersWarning },
      { name: 'unclaimed outage', applies: hasFailedTrial, warn: withOutageWarning },
    ],
  },
  {
    name: 'Limits suit the written load',
    milder: withOwnWorkload,
    reasons: [
      {
        name: 'backlog',
        // The limit does not allow for the backlog that another load leaves.
        applies: (facts) => isLateUnderOtherLoad(facts) && mayHaveBacklog(facts),
        notChecked: () => ({
          check: 'the time limit of progress under other loads',
          reason: "a run with a changed workload recovered late, so the scenario's own workload decided",
        }),
      },
      {
        name: 'other load',
        applies: (facts) => isLateUnderOtherLoad(facts) && hasLimitForOwnLoad(facts),
        warn: withLoadWarning,
      },
    ],
  },
  {
    name: 'Clients ask nodes that hear',
    milder: ({ plan }) => withClients(plan, { ...plan.added.clients, target: { nodes: { not: deafNodeOf(plan)! } } }),
    reasons: [
      {
        name: 'deaf node',
        // Clients can spend the whole limit waiting for the deaf node, which is no fault of the others.
        applies: (facts) => hasCause(facts, SERVICE_CAUSES.late) && mayAskDeafNode(facts),
        notChecked: () => ({
          check: 'the time limit of progress for clients of a node that cannot receive',
          reason: 'a run recovered late, so clients that avoid that node decided',
        }),
      },
    ],
  },
  {
    name: 'Limits suit the written length',
    milder: withTwiceTheTime,
    isLastChance: true,
    reasons: [
      {
        name: 'long outage',
        // The limits were chosen for shorter runs, and an exponential back-off can last as long again as the outage.
        applies: (facts) => mayRecoverLater(facts) && faultsEndOf(facts) > faultPeriodOf(facts.scenario).last,
        notChecked: ({ scenario, run }) => ({
          check: `the time limit of ${run.violations[0]!.property} after long outages`,
          reason: `a run that outlasted "until" recovered late${editAdvice(scenario, '; raise "until" to enforce the limit')}`,
        }),
      },
    ],
  },
  { name: 'Syncs succeed', ...storageTrial('failedSyncs', 'unclaimed failed sync'), coversSafety: true },
  { name: 'Writes keep their order', ...storageTrial('reorderedWrites', 'unclaimed reordering'), coversSafety: true },
  { name: 'Writes are atomic', ...storageTrial('tornWrites', 'unclaimed tearing'), coversSafety: true },
  { name: 'Syncs are quick', ...storageTrial('slowSyncs', 'unclaimed slow sync') },
];

function storageTrial(fault: TrialFault, name: string): Pick<DesignAssumption, 'milder' | 'reasons'> {
  const reason: Reason = {
    name,
    applies: (facts) => isOnTrial(fault, facts.scenario, facts.plan) && isConfirmed(facts),
    warn: (failed, passed) => withStorageWarning(fault, failed, passed),
  };
  return { milder: ({ plan }) => withoutStorageFault(fault, plan), reasons: [reason] };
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
