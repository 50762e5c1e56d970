import { together } from '../moves/move.js';
import type { Action, Fault, FaultFamily, LinkRule, Trigger, NodeSelector } from '../../../../engine/index.js';
import { ANY_MESSAGE } from '../../../../engine/programs/operating-system.js';
import { REQUEST_PREFIX } from '../../../../engine/protocol/runtime.js';
import { drawDuration, type Disturbance } from './disturbances.js';
import { recurringFaults, serialFaults, type RuleSource } from './fault-episodes.js';
import { everyLinkRule } from './network-faults.js';
import { ifAllowed } from '../frame.js';
import type { WindowFrame } from './window.js';

/** A part at one end of a boundary. */
interface Side {
  readonly name: string;
  readonly nodes: readonly string[];
  /** The fault families that the part allows. */
  readonly families: readonly FaultFamily[];
}

/** The links on which one part calls another. */
export interface Boundary {
  /** Null for the clients. */
  readonly caller: Side | null;
  readonly callee: Side;
  /** The names of the callee's copies. */
  readonly copies: readonly string[];
  /** Empty if the two sides are programs that talk over sockets. */
  readonly requests: readonly string[];
}

/**
 * Returns faults that disturb the calls across a boundary: lost, held and late requests and replies, partitions between
 * the two parts, and crashes or pauses at either end in the middle of a call. A fault must be allowed by both parts.
 */
export function boundaryFaults(system: WindowFrame, boundary: Boundary, isSerial: boolean): Fault[] {
  const { caller, callee, requests } = boundary;
  const families = callee.families.filter(
    (family) => CALL_FAMILIES.includes(family) && (caller?.families.includes(family) ?? true),
  );
  // Calls travel as datagrams that are never duplicated, whatever transports the two parts use.
  const allowed = { ...system.allowed, families, duplicates: false };
  const frame: WindowFrame = { ...system, allowed, requests, isDatagram: true };
  const source = new CallRules(boundary);
  if (isSerial) return serialFaults(frame, source);
  return [...recurringFaults(frame, source), ...(families.includes('link') ? source.unreliableLinks(frame) : [])];
}

const CALL_FAMILIES: readonly FaultFamily[] = ['crash', 'pause', 'partition', 'link'];

class CallRules implements RuleSource {
  private readonly caller: string;
  private readonly callee: string;

  constructor(private readonly boundary: Boundary) {
    this.caller = boundary.caller?.name ?? 'clients';
    this.callee = boundary.callee.name;
  }

  /** Picks one of the four events of a call, or none. */
  trigger(frame: WindowFrame): Trigger | null {
    const { caller, callee } = this;
    const request = requestType(frame);
    const reply = frame.requests.length === 0 ? ANY_MESSAGE : 'reply:ok';
    const atCaller = this.boundary.caller === null ? 0 : 1;
    return frame.random.weighted<Trigger | null>([
      [2.5, null],
      [atCaller, { sent: request, node: caller, peer: callee }],
      [1.5, { delivered: request, node: callee, peer: caller }],
      [1, { sent: reply, node: callee, peer: caller }],
      [atCaller, { delivered: reply, node: caller, peer: callee }],
    ]);
  }

  disturbance(frame: WindowFrame, when: Trigger | null): Disturbance {
    const { random, roundTrip } = frame;
    const [caller, callee] = this.ends(frame, when);
    const node = this.boundary.caller !== null && random.chance(0.6) ? caller : callee;
    const duration = drawDuration(frame);
    const instant = random.logUniform(roundTrip / 20, roundTrip);
    const requests = { do: 'link', from: caller, to: callee } as const;
    const replies = { do: 'link', from: callee, to: caller } as const;
    const [action, lasts] = random.weighted<readonly [Action, number]>([
      // A lost reply leaves the caller unsure of a request that took effect.
      [ifAllowed(frame, 'link', 3), [{ ...replies, rule: drawRule(frame, duration) }, duration]],
      // A late request takes effect after its caller has given up, and may be overtaken by a later one.
      [ifAllowed(frame, 'link', 2), [{ ...requests, rule: drawRule(frame, duration) }, duration]],
      [
        ifAllowed(frame, 'link', 1),
        [{ ...requests, types: [requestType(frame)], rule: drawRule(frame, duration) }, duration],
      ],
      [ifAllowed(frame, 'partition', 2), [{ do: 'partition', shape: { groups: [caller, callee] } }, duration]],
      [ifAllowed(frame, 'partition', 0.7), [{ do: 'partition', shape: { from: callee, to: caller } }, duration]],
      [ifAllowed(frame, 'crash', 1.5), [{ do: 'crash', target: node }, random.pick([instant, duration])]],
      [ifAllowed(frame, 'pause', 1), [{ do: 'pause', target: node }, duration]],
    ]);
    return { duration: lasts, parts: together(action) };
  }

  /** Returns a fault that loses or delays some of the calls throughout the fault window, in some runs. */
  unreliableLinks(frame: WindowFrame): Fault[] {
    const { random, begin, end } = frame;
    const rule = { ...everyLinkRule(frame), ...(random.chance(0.3) && { loss: random.logUniform(3, 40) / 100 }) };
    if (Object.keys(rule).length === 0) return [];
    return [{ do: 'link', from: this.caller, to: this.callee, bothWays: true, rule, at: begin, for: end - begin }];
  }

  /** Selects nodes on each side: the ends of the triggering call, a random node, a copy or a whole part. */
  private ends({ random }: WindowFrame, when: Trigger | null): readonly [caller: NodeSelector, callee: NodeSelector] {
    const { caller, callee, copies } = this.boundary;
    const [calling, called] = when?.node === this.caller ? ['subject', 'peer'] : ['peer', 'subject'];
    const ofEvent = when === null ? 0 : 4;
    return [
      random.weighted<NodeSelector>([
        [ofEvent, calling],
        [2, caller === null ? { random: 1, of: 'clients' } : random.pick(caller.nodes)],
        [1.5, this.caller],
      ]),
      random.weighted<NodeSelector>([
        [ofEvent, called],
        [1.5, random.pick(callee.nodes)],
        [1.5, random.pick(copies)],
        [1, this.callee],
      ]),
    ];
  }
}

function requestType({ random, requests }: WindowFrame): string {
  return requests.length === 0 ? ANY_MESSAGE : REQUEST_PREFIX + random.pick(requests);
}

/** Late messages, unlike held ones, are overtaken by the messages that are sent after the fault has ended. */
function drawRule({ random, scenario }: WindowFrame, duration: number): LinkRule {
  return random.weighted<LinkRule>([
    [2, { loss: 1 }],
    [2, { hold: true }],
    [scenario.swarm?.late === false ? 0 : 1.5, { latency: { uniform: [0, duration] } }],
  ]);
}
