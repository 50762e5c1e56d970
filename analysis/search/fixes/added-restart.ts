import { UsageError, type HostServices, type Micros } from '../../../engine/index.js';
import { ms } from '../../../engine/time.js';
import {
  fallibleNodesOf,
  type RunPlan,
  type Scenario,
  type ScenarioRun,
  type SeededDraws,
} from '../../../harness/search-entry.js';
import { WITH_STATES } from '../../diagnosis/explain/narrator.js';
import { stepsIn, type Step } from '../../diagnosis/explain/record/run-record.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { executeRepro } from '../../diagnosis/repro/run-repro.js';
import { ADDED_ACTIONS, allowsAdded } from './added-fault.js';
import { timesIn, type Insertion } from './plan-times.js';

type PlannedRepro = Repro & { readonly plan: RunPlan };

/** A moment of the saved run between two steps of a node, at which a variation may restart that node. */
export interface RestartPoint {
  readonly node: string;
  /** The time by which the first step has sent all its messages. */
  readonly after: Micros;
  /** The time at which the message of the second step is sent. Absent if there is none, or it must not be late. */
  readonly nextSentAt?: Micros;
}

/** A default search has about 50 variations with a restart, so each point gets several. */
const POINTS_MAX = 12;
/** The steps that the last entry of a plan causes follow within this time. */
const LAST_STEPS: Micros = ms(50);
const DOWNTIMES: readonly Micros[] = [ms(1), ms(10)];
/** The time that a restarted node gets to recover, before the held messages arrive. */
const RECOVERY_TIMES: readonly Micros[] = [ms(1), ms(30), ms(100), ms(300)];

/**
 * Runs a repro with the edited code, and returns the points after its key steps. That run passes, so no violation leads
 * to those steps. They are taken to be the steps that change a node's state and whose handler seldom does.
 */
export function restartPoints(scenario: Scenario, repro: PlannedRepro, host: HostServices): RestartPoint[] {
  const { plan } = repro;
  if (!allowsAdded(scenario, plan, 'crash')) return [];
  const times = timesIn(plan).filter((time) => time > 0);
  const until = Math.min(plan.until, Math.max(0, ...times) + LAST_STEPS);
  const run = tracedRun(scenario, { ...repro, plan: { ...plan, until } }, host);
  if (run === undefined) return [];
  const nodes = fallibleNodesOf(run.scenario);
  const steps = stepsIn(run.result.trace!).filter(({ event }) => nodes.includes(event.node!));
  const changing = steps.filter(({ event }) => event.time >= Math.min(...times) && (event.changes ?? []).length > 0);
  const byHandler = [...Map.groupBy(changing, ({ event }) => `${event.node} ${event.kind} ${event.name}`).values()];
  const mayHold = allowsAdded(scenario, plan, 'link', 2);
  const nextMessage = ({ event }: Step): Step['received'] =>
    steps.find(
      (next) => next.event.id > event.id && next.event.node === event.node && nodes.includes(next.received?.node ?? ''),
    )?.received;
  return byHandler
    .sort((a, b) => a.length - b.length)
    .flat()
    .slice(0, POINTS_MAX)
    .map((step) => {
      const next = mayHold ? nextMessage(step) : undefined;
      // The first step must still get its own message.
      const earliest = (step.received?.time ?? 0) + 1;
      return {
        node: step.event.node!,
        after: Math.max(step.event.time, ...step.sends.map(({ time }) => time)),
        ...(next && { nextSentAt: Math.max(earliest, next.time) }),
      };
    });
}

/** Returns undefined if the scenario no longer accepts the plan. */
function tracedRun(scenario: Scenario, repro: Repro, host: HostServices): ScenarioRun | undefined {
  try {
    return executeRepro(scenario, repro, { host, ...WITH_STATES });
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

/**
 * Restarts a node at a point. An edit often keeps its new knowledge only in memory, so it passes unless the node restarts
 * between learning and using it. The second step must then still happen, so its message usually waits for the restart.
 */
export function restartAt({ node, after, nextSentAt }: RestartPoint, draws: SeededDraws): Insertion {
  const at = after + 1;
  const downtime = draws.pick('downtime', DOWNTIMES);
  const outage = downtime + draws.pick('recovery time', RECOVERY_TIMES);
  const length = draws.chance('waits for the restart', 0.75) ? outage : 0;
  const crash = { ...ADDED_ACTIONS.crash(node), at, for: downtime };
  if (nextSentAt === undefined || !draws.chance('holds messages', 0.75)) return { faults: [crash], at, length };
  const heldFrom = Math.min(nextSentAt, at);
  const hold = { ...ADDED_ACTIONS.link(node), at: heldFrom, for: at + outage - heldFrom };
  return { faults: [hold, crash], at, length };
}
