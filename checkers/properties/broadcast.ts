import type { BudgetMeter, Exhausted } from '../budget.js';
import { BROADCAST_PROPERTIES, type BroadcastEvent, type BroadcastProperty } from './broadcast-events.js';
import { CausesFirst, Integrity, TotalOrder } from './broadcast-orders.js';
import {
  checkWithinBudget,
  kept,
  missing,
  type PropertyFinding,
  type PropertyOptions,
  type PropertyVerdict,
} from './finding.js';
import { ENTRY_BYTES, checkOnline, type OnlineProperty } from './online-property.js';

/** The options of `broadcastProperties`. */
export interface BroadcastOptions extends PropertyOptions {
  /** The properties to check. Defaults to all of them. */
  readonly properties?: readonly BroadcastProperty[];
  /** True if the run has ended, so that an undelivered message will never be delivered. */
  readonly complete?: boolean;
}

/**
 * Checks a trace against the broadcast properties of Hadzilacos and Toueg (*A Modular Approach to Fault-Tolerant
 * Broadcasts*, 1994). A node is correct if it never crashes in the trace. A property applies only to correct nodes, and
 * its uniform variant also applies to faulty nodes until they crash. Validity has no uniform variant, because a node
 * may crash before delivering its own message. A missing delivery gives `undecided` unless the trace is `complete`.
 */
export function broadcastProperties(
  trace: readonly BroadcastEvent[],
  nodes: readonly string[],
  options: BroadcastOptions = {},
): PropertyVerdict<BroadcastProperty>[] {
  const crashed = new Set(trace.flatMap(({ type, node }) => (type === 'crash' ? [node] : [])));
  const correct = nodes.filter((node) => !crashed.has(node));
  return (options.properties ?? BROADCAST_PROPERTIES).map((property) => {
    const among = isUniform(property) ? nodes : correct;
    const online = onlineCheckerOf(property, among, options);
    if (online !== undefined) return checkOnline(property, trace, online);
    return checkWithinBudget(property, options, (meter) => {
      const run = indexTrace(trace, nodes, meter);
      if (typeof run === 'string') return run;
      const complete = options.complete === true;
      return property === 'validity'
        ? validity(run, correct, complete)
        : agreement(property, run, { among, correct, complete }, meter);
    });
  });
}

/**
 * Returns an incremental checker for a broadcast property, or undefined if the property cannot be checked online.
 * Agreement and validity can only be decided at the end of the trace. The same is true of the non-uniform properties,
 * because they do not apply to a node that crashes later on.
 */
export function onlineBroadcast(
  property: BroadcastProperty,
  nodes: readonly string[],
  options?: PropertyOptions,
): OnlineProperty<BroadcastEvent, BroadcastProperty> | undefined {
  return isUniform(property) ? onlineCheckerOf(property, nodes, options) : undefined;
}

function isUniform(property: BroadcastProperty): boolean {
  return property.startsWith('uniform');
}

/** Returns undefined for a property that can only be checked at the end of the trace. */
function onlineCheckerOf(
  property: BroadcastProperty,
  among: readonly string[],
  options?: PropertyOptions,
): OnlineProperty<BroadcastEvent, BroadcastProperty> | undefined {
  switch (property) {
    case 'validity':
    case 'agreement':
    case 'uniform agreement':
      return undefined;
    case 'integrity':
    case 'uniform integrity':
      return new Integrity(property, among, options);
    case 'total order':
    case 'uniform total order':
      return new TotalOrder(property, among, options);
    default:
      return new CausesFirst(property, among, options);
  }
}

interface Run {
  /** For each message, the node that first broadcast it and the position in the trace. */
  readonly sent: ReadonlyMap<string, { readonly node: string; readonly at: number }>;
  /** For each node, the messages it delivered and the trace position at which it first delivered each one. */
  readonly delivered: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

function indexTrace(trace: readonly BroadcastEvent[], nodes: readonly string[], meter: BudgetMeter): Run | Exhausted {
  const sent = new Map<string, { node: string; at: number }>();
  const delivered = new Map(nodes.map((node) => [node, new Map<string, number>()]));
  for (const [at, { type, node, message }] of trace.entries()) {
    const missing = meter.take(1, type === 'crash' ? 0 : ENTRY_BYTES);
    if (missing !== undefined) return missing;
    if (message === undefined) continue;
    const mine = delivered.get(node);
    if (type === 'broadcast' && !sent.has(message)) sent.set(message, { node, at });
    if (type === 'deliver' && mine?.has(message) === false) mine.set(message, at);
  }
  return { sent, delivered };
}

/** Validity: if a correct node broadcasts m, it eventually delivers m. */
function validity(
  { sent, delivered }: Run,
  correct: readonly string[],
  complete: boolean,
): PropertyFinding<BroadcastProperty> {
  for (const [message, { node, at }] of sent) {
    if (!correct.includes(node) || delivered.get(node)?.has(message) === true) continue;
    return missing('validity', complete, `${node} broadcast ${message} but never delivered it`, [at]);
  }
  return kept('validity');
}

interface Bound {
  /** The nodes to which the property applies. */
  readonly among: readonly string[];
  readonly correct: readonly string[];
  readonly complete: boolean;
}

/**
 * Agreement: if a correct node delivers m, all correct nodes eventually deliver m. Uniform agreement also requires this
 * when a faulty node delivers m.
 */
function agreement(
  property: BroadcastProperty,
  { delivered }: Run,
  { among, correct, complete }: Bound,
  meter: BudgetMeter,
): PropertyFinding<BroadcastProperty> | Exhausted {
  for (const node of among) {
    for (const [message, at] of delivered.get(node) ?? []) {
      const out = meter.take(correct.length);
      if (out !== undefined) return out;
      const without = correct.find((other) => delivered.get(other)?.has(message) !== true);
      if (without === undefined) continue;
      return missing(property, complete, `${node} delivered ${message}, but ${without} never did`, [at]);
    }
  }
  return kept(property);
}
