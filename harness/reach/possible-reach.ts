import { FAULT_KIND_NAMES, kindOf } from '../../engine/faults/fault.js';
import type { AnyProtocol, FaultFamily } from '../../engine/index.js';
import { declaredRequests } from '../../engine/membership/membership-config.js';
import { partOfNode } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { checkReachOf, namesOfChecks } from '../check/checks.js';
import { historyCheckOf } from '../history/history-checks.js';
import { ASSUMPTION_NAMES, ASSUMPTIONS } from '../description/assumptions.js';
import { claimsOf, isClaimed } from '../description/claims.js';
import { declaredPermanent } from '../description/outage-policy.js';
import { fallibleNodesOf, serversOf } from '../description/peers.js';
import { entryProtocol } from '../schema/parts.js';
import type { Scenario } from '../schema/scenario.js';
import { swarmFamilies } from '../schema/swarm-families.js';
import { allowedFaults } from '../swarm/allowed-faults.js';
import { trafficOf } from '../swarm/plan-frame.js';
import { reachSets, type ReachSets } from './reach.js';
import { TRANSACTION_PATTERNS } from './transaction-patterns.js';
import { requestsWithUniqueValues, retriedOverwrites } from './workload-facts.js';
import { declaresLeader } from '../description/leader.js';
import { addsFaults } from '../swarm/adds-faults.js';
import { workloadRequests } from '../../engine/operations/workload-requests.js';

/**
 * Returns everything that runs of a scenario could try. Faults count if the protocol's fault model allows them, even
 * if the scenario does not, because a scenario without `swarm` is the most common reason why nothing ever crashes.
 *
 * @param offered the functions of the clients' program, which include the requests that `init` could not drive
 */
export function possibleReach(scenario: Scenario, offered: Iterable<string> = []): ReachSets {
  const { protocol, clients, script = [], swarm } = scenario;
  const workload = workloadRequests(scenario);
  const requests = [...workload, ...script, ...(swarm?.requests ?? [])].map(({ request }) => request);
  const declared = [...Object.keys(entryProtocol(scenario, protocol).onRequest), ...offered];
  const ofOthers = [clients?.setup, ...declaredRequests(scenario.membership)];
  const faults = possibleFaults(scenario);
  const mayCrash = faults.includes('crash');
  const mayStayDown = declaredPermanent(scenario) === true || protocol.faultModel?.permanent !== false;
  const { neverSucceeded = [] } = checkReachOf(scenario) ?? {};
  const setAside = neverSucceeded.filter((name) => !requests.includes(name));
  const sets: ReachSets = {
    compared: shouldCompareReplies(scenario) ? requests : [],
    sent: [...requests, ...declared.filter((name) => !ofOthers.includes(name)), ...setAside],
    succeeded: [...requests, ...setAside],
    setAside,
    succeededAfterFault: requests,
    failed: requests,
    retried: requests,
    transactions: historyCheckOf(scenario)?.isTransactional === true ? Object.keys(TRANSACTION_PATTERNS) : [],
    logMarks: nodeKindOf(protocol).logMarks ?? [],
    assumptions: ASSUMPTION_NAMES.filter((name) => ASSUMPTIONS[name].applies(scenario) && !isClaimed(scenario, name)),
    claims: claimsOf(scenario).map(({ setting }) => setting),
    recoveryMarks: recoveryMarksOf(scenario),
    secondExecutions: retriedOverwrites(scenario),
    faults,
    ...factsForReports(scenario, faults),
    temporaryFaults: faults,
    permanentFaults: mayCrash && mayStayDown && serversOf(scenario).length > 1 ? ['crash'] : [],
    restarted: mayCrash ? fallibleNodesOf(scenario).map((node) => unitOf(protocol, node)) : [],
  };
  return reachSets((dimension) => sets[dimension] ?? []);
}

/** The result already says so if a scenario has no check at all, or gives its reason for not checking the results. */
function shouldCompareReplies(scenario: Scenario): boolean {
  const hasChecks = (scenario.protocol.invariants ?? []).length + namesOfChecks(scenario).length > 0;
  return hasChecks && scenario.notChecked?.['results'] === undefined;
}

/** A seed may resize the parts of a composed system, so a restart counts for the node's part. */
export function unitOf(protocol: AnyProtocol, node: string): string {
  return partOfNode(protocol, node)?.name ?? node;
}

/** A kind that the fuzzer cannot draw is a variant within its family, as `restart` is of `crash`. */
export function faultName(fault: { readonly do: string }): string {
  const { draw, family } = kindOf(fault);
  return draw === undefined ? family : fault.do;
}

/** Returns the facts that decide which check leads a short report, and which advice can apply. */
function factsForReports(scenario: Scenario, faults: readonly string[]): ReachSets {
  const fuzzed = fuzzedFamilies(scenario);
  const target = scenario.clients?.target ?? (declaresLeader(scenario) ? 'leader' : undefined);
  const mainInvariants = (scenario.protocol.invariants ?? []).filter(({ isMain }) => isMain);
  return {
    excludedFaults: faults.filter((name) => !fuzzed.includes(kindOf({ do: name }).family)),
    targetPolicy: typeof target === 'string' ? [target] : [],
    guarantees: [...mainInvariants, historyCheckOf(scenario)].flatMap((check) => check?.name ?? []),
    uniqueValues: requestsWithUniqueValues(scenario),
    withoutMessages: hasNoMessages(scenario) ? [scenario.protocol.name] : [],
  };
}

/** True for handlers whose nodes cannot talk to each other. */
function hasNoMessages({ protocol }: Scenario): boolean {
  return nodeKindOf(protocol).hasUserHandlers && Object.keys(protocol.onMessage).length === 0;
}

function fuzzedFamilies(scenario: Scenario): readonly FaultFamily[] {
  return addsFaults(scenario) ? allowedFaults(scenario).families : [];
}

function possibleFaults(scenario: Scenario): string[] {
  const { protocol } = scenario;
  const tolerated = swarmFamilies({ families: protocol.faultModel?.families });
  const families = [...tolerated, ...fuzzedFamilies(scenario)];
  const hasConnections = !trafficOf(scenario).isDatagram || nodeKindOf(protocol).boot !== undefined;
  return FAULT_KIND_NAMES.filter((name) => {
    const { draw, family, needsConnections = false } = kindOf({ do: name });
    return draw !== undefined && families.includes(family) && (hasConnections || !needsConnections);
  });
}

/** Words with which authors name the handling of what a crash has left behind. */
const RECOVERY_WORDS = /recover|repair|rebuil|restor|replay|torn|damage|corrupt/i;

/**
 * Returns the declared marks that probably belong to a recovery: those that `onStart` itself records, and those whose
 * names say so. Only a run could show the marks of the functions that `onStart` calls, and here no run has reached them.
 */
function recoveryMarksOf({ protocol: { marks = [], onStart }, swarm }: Scenario): string[] {
  if (swarm === undefined) return [];
  const source = onStart?.toString() ?? '';
  const isInSource = (mark: string): boolean => ["'", '"', '`'].some((quote) => source.includes(quote + mark + quote));
  return marks.filter((mark) => RECOVERY_WORDS.test(mark) || isInSource(mark));
}
