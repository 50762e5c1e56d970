import { defineProtocol, ms, nodeId, type Start } from '../../engine/index.js';
import { addressesOf, INSTANCES_PORT, machineConflict } from '../parts/membership.js';
import { COUNT_FROM_0, COUNT_FROM_1, NON_NEGATIVE, POSITIVE, TIME_OR_NULL } from '../parts/option-rules.js';
import { applyUpdate, updateAbout } from './dissemination.js';
import { invariants } from './invariants.js';
import { onAck, onPing, onPingReq, probeIndirectly, startPeriod } from './probing.js';
import { listedMembers, type Member, type Swim } from './shape.js';

export type { Swim } from './shape.js';

/** A membership protocol in which each node probes one member per period, and gossips what it finds. */
export const swim = defineProtocol<Swim>({
  name: 'swim',
  source: 'Das, Gupta and Motivala, SWIM, DSN 2002',
  summary: 'Group membership with random probes, indirect probes, suspicion and piggybacked updates.',
  faultModel: { disk: true },
  options: {
    periodMs: 200,
    pingTimeoutMs: 50,
    indirectProbes: 3,
    suspicionMultiplier: 3,
    retransmitMultiplier: 3,
    piggybackMax: 6,
    probing: 'round-robin',
    staggered: true,
    joins: false,
    repairedAfterMs: null,
  },
  validOptions: {
    periodMs: { min: 1 },
    pingTimeoutMs: POSITIVE,
    indirectProbes: COUNT_FROM_0,
    suspicionMultiplier: NON_NEGATIVE,
    retransmitMultiplier: POSITIVE,
    piggybackMax: COUNT_FROM_1,
    probing: ['round-robin', 'random'],
    repairedAfterMs: TIME_OR_NULL,
  },
  optionConflict: ({ pingTimeoutMs, periodMs }) =>
    pingTimeoutMs < periodMs ? null : `pingTimeoutMs (${pingTimeoutMs}) must be less than periodMs (${periodMs})`,
  ports: { instances: INSTANCES_PORT },
  wiringConflict: machineConflict,
  durable: () => ({ incarnation: 0 }),
  volatile: () => ({
    view: new Map(),
    joined: [],
    rumours: new Map(),
    needsView: false,
    pass: { size: 0, stride: 0, index: 0, left: 0 },
    deadToPing: new Set(),
    sequence: 0,
    open: null,
  }),
  onStart,
  requests: { lookup: { 'service?': 'string' } },
  onRequest: {
    lookup: (node, { ref, args }) =>
      node.reply(ref, addressesOf(args.service, node.backends('instances'), listedMembers(node))),
  },
  onMessage: { Ping: onPing, PingReq: onPingReq, Ack: onAck },
  onTimer: {
    period: startPeriod,
    pingTimeout: probeIndirectly,
    // Section 4.2: a suspicion that is not refuted in time becomes a Confirm.
    suspicion: (node, _, member) => applyUpdate(node, { ...updateAbout(node, nodeId(member!)), status: 'dead' }),
  },
  // The port only provides names, so there are no calls.
  onResult: { instances: () => undefined },
  marks: ['suspected', 'refuted', 'member-down', 'member-up'],
  invariants,
  bugs: {
    'forgets-incarnation': {
      summary: 'The incarnation is not stored on disk, so old accusations override a member that has restarted.',
      property: 'Incarnations Rise',
      source: 'habitat-sh/habitat issue 5581, 2018; mrhooray/swim-js issue 10, 2016',
      scenario: 'swim/crash-and-rejoin',
    },
    'keeps-suspicion-timer': {
      summary: 'A refutation does not cancel the suspicion timer, which then declares the live member dead.',
      property: 'Suspicion First',
      source: 'NodeDB-Lab/nodedb pull request 243, 2026',
      scenario: 'swim/refuted-suspicion',
    },
  },
});

/** A node that restarts or joins takes a new incarnation, which overrides whatever the others believe about it. */
function onStart(node: Member, { reason }: Start): void {
  const { periodMs, staggered, joins } = node.options;
  if (reason !== 'first' || joins) {
    node.durable.incarnation += 1;
    node.volatile.needsView = true;
  }
  if (reason !== 'first' && node.bug('forgets-incarnation')) node.durable.incarnation = 0;
  node.setTimer('period', staggered ? node.random.integer('phase', 1, ms(periodMs)) : ms(periodMs));
}
