import {
  defineProtocol,
  invariant,
  ms,
  nodeId,
  type Invariant,
  type Micros,
  type Node,
  type NodeId,
  type Request,
} from '../../engine/index.js';
import { addressesOf, INSTANCES_PORT, machineConflict, viewsConverge } from '../parts/membership.js';
import { POSITIVE, TIME_OR_NULL } from '../parts/option-rules.js';
import { addInterval, deviationsAt, distributionOf, noArrivals, type Arrivals } from './arrivals.js';

/** The state of one monitored member. */
interface Monitor {
  arrivals: Arrivals;
  /** The monotonic time of its last heartbeat, or null if none has arrived since this node started. */
  heardAt: Micros | null;
  /** The number of heartbeats that this node has sent since then. Unlike a clock, it stands still during a pause. */
  silentBeats: number;
  isSuspected: boolean;
}

/** The shape of the φ accrual failure detector. */
export interface PhiAccrual {
  options: {
    /** The time between heartbeats, in milliseconds. Default 200. */
    heartbeatMs: number;
    /** The value of φ at which a member is suspected, from 0.5 to 300. Default 8. */
    threshold: number;
    /** The number of intervals that are kept for each member. Default 100. */
    windowSize: number;
    /**
     * The lower limit of the standard deviation, in milliseconds, so that a steady network does not make timeouts too
     * tight. Default 20.
     */
    deviationMinMs: number;
    /**
     * An interval of more than this many milliseconds counts as an outage, and is not kept. The value must be at least
     * twice `heartbeatMs`. Default 1000.
     */
    intervalMaxMs: number;
    /**
     * The time at which the scenario's last fault ends, in milliseconds. If null, `Views Converge` is not checked.
     * Default null.
     */
    repairedAfterMs: number | null;
  };
  volatile: { monitors: Map<NodeId, Monitor>; startedAt: Micros };
  messages: { Heartbeat: object };
  timers: { beat: void; overdue: void };
  requests: { lookup: { args: { service?: string; threshold?: number }; result: NodeId[] } };
  ports: { instances: null };
  bugs: 'learns-outages' | 'needs-two-heartbeats';
}

type Detector = Node<PhiAccrual>;
type Options = Readonly<PhiAccrual['options']>;

/** At φ = 0.3, half of all heartbeats would be late. Soon after φ = 300, 10^−φ underflows. */
const THRESHOLDS = { min: 0.5, max: 300 } as const;

/** The longest possible timeout. Values between 0 and m have a mean of at most m, and a deviation of at most m/2. */
function timeoutMsMax({ intervalMaxMs, deviationMinMs, threshold }: Options): number {
  return intervalMaxMs + deviationsAt(threshold) * Math.max(intervalMaxMs / 2, deviationMinMs);
}

const boundedDetection: Invariant<PhiAccrual> = invariant({
  name: 'Bounded Detection',
  says: 'A silent member is suspected within the longest timeout that the options allow.',
  source: 'Hayashibara et al. 2004, asymptotic completeness, with a time limit that is derived from the options',
  memory: () => ({ hasSuspected: false }),
  afterStep(memory, { id, options, volatile }) {
    for (const [member, { silentBeats, isSuspected }] of volatile.monitors) {
      memory.hasSuspected ||= isSuspected;
      const silentMs = (silentBeats - 1) * options.heartbeatMs;
      if (isSuspected || silentMs <= options.intervalMaxMs || silentMs <= timeoutMsMax(options)) continue;
      return `${id} still trusts ${member} after ${silentMs} ms of silence; the limit is ${Math.ceil(timeoutMsMax(options))} ms`;
    }
    return null;
  },
  vacuous: ({ hasSuspected }) => (hasSuspected ? null : 'no member was silent for long'),
});

/** A failure detector whose timeouts adapt to the observed intervals between heartbeats. */
export const phiAccrual = defineProtocol<PhiAccrual>({
  name: 'phi-accrual',
  source: 'Hayashibara, Défago, Yared and Katayama, The φ Accrual Failure Detector, SRDS 2004',
  summary: 'A failure detector that suspects a member when its heartbeat is improbably late.',
  faultModel: { disk: true },
  options: {
    heartbeatMs: 200,
    threshold: 8,
    windowSize: 100,
    deviationMinMs: 20,
    intervalMaxMs: 1_000,
    repairedAfterMs: null,
  },
  validOptions: {
    heartbeatMs: { min: 1 },
    threshold: THRESHOLDS,
    windowSize: { min: 2, integer: true },
    deviationMinMs: POSITIVE,
    intervalMaxMs: POSITIVE,
    repairedAfterMs: TIME_OR_NULL,
  },
  optionConflict: ({ heartbeatMs, intervalMaxMs }) =>
    intervalMaxMs >= 2 * heartbeatMs
      ? null
      : `intervalMaxMs (${intervalMaxMs}) must be at least twice heartbeatMs (${heartbeatMs})`,
  ports: { instances: INSTANCES_PORT },
  wiringConflict: machineConflict,
  volatile: () => ({ monitors: new Map(), startedAt: 0 }),
  onStart(node) {
    node.volatile.startedAt = node.monotonic();
    for (const member of node.peers) startMonitoring(node, member);
    node.setTimer('beat', node.random.integer('phase', 1, ms(node.options.heartbeatMs)));
  },
  requests: { lookup: { 'service?': 'string', 'threshold?': 'number' } },
  onRequest: { lookup: onLookup },
  onMessage: { Heartbeat: (node, _, from) => onHeartbeat(node, from) },
  onTimer: {
    beat(node) {
      for (const [member, monitor] of node.volatile.monitors) {
        node.send(member, { type: 'Heartbeat' });
        monitor.silentBeats += 1;
      }
      node.setTimer('beat', ms(node.options.heartbeatMs));
    },
    overdue(node, _, member) {
      node.volatile.monitors.get(nodeId(member!))!.isSuspected = true;
      node.mark('member-down', member);
    },
  },
  // The port only provides names, so there are no calls.
  onResult: { instances: () => undefined },
  marks: ['member-down', 'member-up'],
  invariants: [
    boundedDetection,
    viewsConverge<PhiAccrual>({
      source: 'derived from Bounded Detection and the heartbeat interval',
      listed: ({ id, volatile }) => [
        id,
        ...[...volatile.monitors].flatMap(([member, { isSuspected }]) => (isSuspected ? [] : [member])),
      ],
      settlingMs: (options) => timeoutMsMax(options) + options.heartbeatMs,
    }),
  ],
  bugs: {
    'learns-outages': {
      summary: 'The length of an outage is recorded as an interval, so the next failure takes far longer to detect.',
      property: 'Bounded Detection',
      source: 'Akka’s PhiAccrualFailureDetector, which omits such intervals for this reason',
      scenario: 'phi-accrual/second-crash',
    },
    'needs-two-heartbeats': {
      summary: 'Without a measured interval φ is 0, so a member that crashes after one heartbeat is never suspected.',
      property: 'Bounded Detection',
      source: 'akka/akka-core pull request 526, 2012',
      scenario: 'phi-accrual/early-crash',
    },
  },
});

/**
 * Deviation: as in Akka, the window starts with two guesses, a quarter above and below `heartbeatMs`, so that a member
 * that crashes early is suspected too.
 */
function startMonitoring(node: Detector, member: NodeId): void {
  const { heartbeatMs, windowSize } = node.options;
  const arrivals = noArrivals();
  for (const factor of [0.75, 1.25]) addInterval(arrivals, ms(factor * heartbeatMs), windowSize);
  node.volatile.monitors.set(member, { arrivals, heardAt: null, silentBeats: 0, isSuspected: false });
  awaitHeartbeat(node, member, arrivals);
}

/** Deviation: an interval above `intervalMaxMs` is an outage and not a sample, as in Cassandra. */
function onHeartbeat(node: Detector, from: NodeId): void {
  const { options, volatile } = node;
  const isNew = !volatile.monitors.has(from);
  if (isNew) startMonitoring(node, from);
  const monitor = volatile.monitors.get(from)!;
  const now = node.monotonic();
  const interval = monitor.heardAt === null ? null : now - monitor.heardAt;
  if (interval !== null && (interval <= ms(options.intervalMaxMs) || node.bug('learns-outages')))
    addInterval(monitor.arrivals, interval, options.windowSize);
  if (isNew || monitor.isSuspected) node.mark('member-up', from);
  monitor.heardAt = now;
  monitor.silentBeats = 0;
  monitor.isSuspected = false;
  if (interval === null && node.bug('needs-two-heartbeats')) node.cancelTimer('overdue', from);
  else awaitHeartbeat(node, from, monitor.arrivals);
}

/** φ only grows between heartbeats, so a timer for the instant at which it reaches the threshold replaces polling. */
function awaitHeartbeat(node: Detector, member: NodeId, arrivals: Arrivals): void {
  node.setTimer('overdue', timeoutOf(arrivals, node.options.threshold, node.options), undefined, member);
}

/** Returns the silence after which φ reaches `threshold`. The lower limit on the deviation is Akka's. */
function timeoutOf(arrivals: Arrivals, threshold: number, { deviationMinMs }: Options): Micros {
  const { mean, deviation } = distributionOf(arrivals);
  return Math.round(mean + deviationsAt(threshold) * Math.max(deviation, ms(deviationMinMs)));
}

/** An accrual detector leaves the interpretation of φ to its users, so each caller may bring its own threshold. */
function onLookup(node: Detector, { ref, args }: Request<PhiAccrual, 'lookup'>): void {
  const { options, volatile } = node;
  const { service, threshold = options.threshold } = args;
  if (!(threshold >= THRESHOLDS.min && threshold <= THRESHOLDS.max))
    return node.fail(ref, `expected a threshold from ${THRESHOLDS.min} to ${THRESHOLDS.max}, got ${threshold}`);
  const trusted = [...new Set([...node.members, ...volatile.monitors.keys()])].filter((member) => {
    if (member === node.id) return true;
    const { arrivals, heardAt, isSuspected } = volatile.monitors.get(member)!;
    if (args.threshold === undefined) return !isSuspected;
    return node.monotonic() - (heardAt ?? volatile.startedAt) < timeoutOf(arrivals, threshold, options);
  });
  node.reply(ref, addressesOf(service, node.backends('instances'), trusted));
}
