import { isServed } from '../../engine/clients/is-served.js';
import { isPermanentCrash } from '../../engine/faults/fault.js';
import { hasTarget, targetOf } from '../../engine/faults/target-key.js';
import type { AnyProtocol, Fault, HostServices, NodeId, NotChecked } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { isLivenessViolation } from '../../harness/check/liveness.js';
import type { ScenarioRun } from '../../harness/index.js';
import { PARTIAL_OUTAGES, SERVICE_CAUSES } from '../../harness/liveness/liveness-report.js';
import { hasDefaultOutage } from '../../harness/run/fault-model-notes.js';
import { plannerRulesOf } from '../../harness/swarm/planner-version.js';
import type { SwarmPlan } from '../../harness/swarm/swarm-plan.js';
import { planOf } from './plan-of.js';
import { withLimits } from './probes/run-aimed.js';
import type { Attempt, SearchContext } from './strategy.js';
import { ProbeCache } from './probes/probe-cache.js';

/** The members of `node` with which a handler can notice that another node is silent. */
const TIME_MEMBERS: ReadonlySet<unknown> = new Set(['setTimer', 'monotonic', 'wall']);

const soleServers = new ProbeCache(probeSoleServer);

/**
 * Repeats an attempt without its permanent outage, if the system is not designed to survive that. Such an outage is a
 * default of the fuzzer, and not a fault that the author claims to tolerate.
 */
export function sparingDesignedOutage(context: SearchContext, attempt: Attempt): Attempt {
  const { run, plan } = attempt;
  if (plan.added.faults?.some(isPermanentCrash) !== true || !lacksService(run)) return attempt;
  const ofDefault = hasDefaultOutage(run) ? (lostSoleServer(context, run) ?? partialOutage(run)) : null;
  const limit = lostVoters(run) ?? ofDefault;
  return limit === null ? attempt : withLimits(context.run(withoutOutage(plan)), [limit]);
}

/** Two of five nodes are a minority, but if three nodes vote and two only learn, they can be most of the voters. */
function lostVoters({ result }: ScenarioRun): NotChecked | null {
  if (result.recovery?.lacksVoters !== true) return null;
  return { check: 'some permanent outages', reason: 'they left no majority of the voters' };
}

/** Returns a limit if the outage took away the only server of a system that has no code for a failover. */
function lostSoleServer(context: SearchContext, { result }: ScenarioRun): NotChecked | null {
  const server = plannerRulesOf(context.scenario).sparedSoleServer ? soleServers.get(context) : null;
  const isServerLost = (fault: Fault): boolean =>
    isPermanentCrash(fault) && hasTarget(fault) && [targetOf(fault)].flat().includes(server!);
  if (server === null || !result.struckFaults.some(isServerLost)) return null;
  if (result.history.some((event) => isServed(event) && event.node !== server)) return null;
  const reason =
    `only ${server} serves requests, and the other nodes use no timer or clock to notice that it is down; ` +
    'to require a failover, set swarm.permanent: true';
  return { check: `service while ${server} stays down`, reason };
}

/** Returns a limit if service was late while clients waited for something that the outage took away, such as a shard. */
function partialOutage({ violations }: ScenarioRun): NotChecked | null {
  return violations[0]?.cause === SERVICE_CAUSES.partialOutage ? PARTIAL_OUTAGES : null;
}

function lacksService(run: ScenarioRun): boolean {
  const [violation] = run.violations;
  return violation === undefined ? run.warnings.length > 0 : isLivenessViolation(run, violation);
}

function withoutOutage(plan: SwarmPlan): SwarmPlan {
  const { faults = [] } = plan.added;
  const isKept = (fault: Fault): boolean => !isPermanentCrash(fault);
  const drawn = plan.drawn.filter((_, i) => isKept(faults[i]!));
  const families = plan.families.filter((family) => drawn.includes(family));
  return { ...plan, drawn, families, added: { ...plan.added, faults: faults.filter(isKept) } };
}

/**
 * Returns the node that alone serves requests and uses time in a run without faults. A failover that is merely broken
 * must not qualify. For example, if followers forget to set their election timer, its handler is left unused.
 */
function probeSoleServer({ scenario, probe }: SearchContext): NodeId | null {
  if (!showsUseOfTime(scenario.protocol)) return null;
  const active = new Set<NodeId>();
  const unusedTimers = new Set(Object.keys(scenario.protocol.onTimer));
  const hooks: HostServices = {
    onTimerSet: (_node, name) => void unusedTimers.delete(name),
    intercept: (_event, handler) => (node, first, second) =>
      handler(reportingUseOfTime(node as { id: NodeId }, active), first, second),
  };
  const trace = probe(planOf(scenario, { clients: { target: 'random' } }), hooks);
  const servers = new Set(Array.from(trace.events(['ok']), ({ peer }) => peer as NodeId));
  const [server = null] = servers;
  return new Set([...servers, ...active]).size === 1 && unusedTimers.size === 0 ? server : null;
}

/** False if nodes can learn of a failure in a way that the probe does not see. */
function showsUseOfTime(protocol: AnyProtocol): boolean {
  return nodeKindOf(protocol).hasUserHandlers && protocol.onConnection === undefined;
}

function reportingUseOfTime(node: { readonly id: NodeId }, users: Set<NodeId>): object {
  return new Proxy(node, {
    get(_, member): unknown {
      if (TIME_MEMBERS.has(member)) users.add(node.id);
      return Reflect.get(node, member);
    },
  });
}
