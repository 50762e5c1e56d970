import type {
  BalanceRead,
  BroadcastEvent,
  DeliveryEvent,
  ElectionEvent,
  LeadershipEvent,
  LockEvent,
  UpdateEvent,
} from '../../../checkers/index.js';
import { asValue } from '../../../checkers/history/plain-values.js';
import { readNames } from '../../../checkers/models/register.js';
import { isList, showValue } from '../../../checkers/values.js';
import { entriesOf } from '../../../checkers/workloads/workload.js';
import type { CommitmentEvent } from '../../../checkers/properties/atomic-commitment.js';
import { bytesText, isBytes } from '../../../engine/content/bytes.js';
import {
  plainEquals,
  toJson,
  type HistoryEvent,
  type ObservedEvent,
  type Plain,
  type Value,
} from '../../../engine/index.js';
import type { Condition, EventPattern, Property } from '../../schema/property-schema.js';

/** A property about how many times a message is delivered. */
type Deliveries = Extract<Property, { readonly sent: unknown }>;

/** A property of broadcast and delivery. */
export type Broadcast = Extract<Property, { readonly deliver: unknown }>;

/** The property type with the given name. */
export type Called<Name extends Property['property']> = Extract<Property, { readonly property: Name }>;

export function isDown({ kind }: ObservedEvent): boolean {
  return kind === 'crash' || kind === 'halt';
}

export function matches(pattern: EventPattern, event: ObservedEvent): boolean {
  const { mark, node, detail } = pattern;
  if (node !== undefined && event.node !== node) return false;
  if (mark === undefined) return event.kind === pattern.event && (pattern.name ?? event.name) === event.name;
  if (event.kind !== 'mark' || event.name !== mark) return false;
  return Object.entries(detail ?? {}).every(([field, value]) => plainEquals(fieldOf(event, field), value));
}

/** Returns a field of a mark's detail or of a history event. An invocation also has its arguments as fields. */
export function fieldOf({ kind, body }: ObservedEvent, field: string): Plain {
  const own = fieldIn(body, field);
  return own === undefined && kind === 'invoke' ? fieldIn(fieldIn(body, 'args'), field) : own;
}

function fieldIn(value: Plain, field: string): Plain {
  return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, Plain>>)[field] : undefined;
}

function text(event: ObservedEvent, field: string): string {
  const value = fieldOf(event, field);
  if (typeof value === 'string' || typeof value === 'bigint') return String(value);
  return isBytes(value) ? bytesText(value) : (JSON.stringify(toJson(value)) ?? 'nothing');
}

export function leadershipOf(
  { leads, term }: Called<'one leader a term'>,
  event: ObservedEvent,
): LeadershipEvent | undefined {
  return matches(leads, event) ? { node: event.node ?? '', term: text(event, term) } : undefined;
}

export function electionIn(
  { stands, leads, leaves, term }: Called<'short elections'>,
  event: ObservedEvent,
): ElectionEvent | undefined {
  const about = { node: event.node ?? '', time: event.time };
  if (matches(leads, event)) return { type: 'leads', ...about };
  if (matches(stands, event)) return { type: 'stands', ...about, term: text(event, term) };
  return isDown(event) || (leaves !== undefined && matches(leaves, event)) ? { type: 'leaves', ...about } : undefined;
}

export function commitmentIn(
  { votesYes, commits, aborts, transaction }: Called<'atomic commitment'>,
  event: ObservedEvent,
): CommitmentEvent | undefined {
  const about = { node: event.node ?? '', time: event.time };
  if (isDown(event) || event.kind === 'start') return { type: isDown(event) ? 'down' : 'up', ...about };
  const patterns = [
    ['yes', votesYes],
    ['commit', commits],
    ['abort', aborts],
  ] as const;
  const [type] = patterns.find(([, pattern]) => matches(pattern, event)) ?? [];
  return type && { type, ...about, transaction: text(event, transaction) };
}

export function broadcastIn(property: Broadcast, event: ObservedEvent): BroadcastEvent | undefined {
  const { deliver, message } = property;
  const node = event.node ?? '';
  if (isDown(event)) return { type: 'crash', node };
  if ('broadcast' in property && matches(property.broadcast, event))
    return { type: 'broadcast', node, message: text(event, message) };
  return matches(deliver, event) ? { type: 'deliver', node, message: text(event, message) } : undefined;
}

export function deliveryOf({ sent, delivered, message }: Deliveries, event: ObservedEvent): DeliveryEvent | undefined {
  if (matches(sent, event)) return { type: 'sent', message: text(event, message) };
  return matches(delivered, event) ? { type: 'delivered', message: text(event, message) } : undefined;
}

/**
 * Converts successful operations to reads and writes. Other outcomes are ignored, because an update without a reply may
 * not have taken effect. So is a request that replies `false`, or that has no value to write.
 */
export class UpdateEvents {
  /** The processes whose latest request has no value to write. */
  private readonly readers = new Set<HistoryEvent['process']>();

  constructor(private readonly property: Called<'no lost update'>) {}

  see({ kind, name, node, body }: ObservedEvent): UpdateEvent | undefined {
    if (kind !== 'invoke' && kind !== 'ok') return undefined;
    const { process, key = null, value, reply = value } = body as unknown as HistoryEvent;
    if (kind === 'invoke') {
      if (value === null || readNames.has(name!)) this.readers.add(process);
      else this.readers.delete(process);
      return undefined;
    }
    if (name === this.property.read) return { type: 'read', who: node ?? '', key, value: asValue(reply) };
    return !this.readers.has(process) && reply !== false ? { type: 'write', who: node ?? '', key } : undefined;
  }
}

/** Returns the reply of an `ok`, in the form of a history's values. */
export function replyOf({ body }: ObservedEvent): Value {
  const { value, reply = value } = body as unknown as HistoryEvent;
  return asValue(reply);
}

/** Returns undefined unless the event is a read of all balances, with a reply that has them. */
export function balancesIn(
  { request, accounts }: Called<'conservation'>,
  event: ObservedEvent,
): BalanceRead | undefined {
  if (!matches({ event: 'ok', name: request }, event)) return undefined;
  const reply = replyOf(event);
  const entries = accounts === undefined ? entriesOf(reply) : balancesInSteps(reply, accounts);
  const amounts = entries?.map(([account, balance]) => [showValue(account), amountOf(balance)] as const);
  if (amounts === undefined || amounts.some(([, amount]) => amount === undefined)) return undefined;
  return { balances: Object.fromEntries(amounts) as BalanceRead['balances'] };
}

/** A database driver may return a large integer as a string. */
function amountOf(balance: Value): number | bigint | undefined {
  if (typeof balance === 'string') return /^-?\d+$/.test(balance) ? BigInt(balance) : undefined;
  return typeof balance === 'bigint' || Number.isFinite(balance) ? (balance as number | bigint) : undefined;
}

function balancesInSteps(steps: Value, accounts: readonly string[]): (readonly [Value, Value])[] | undefined {
  const found = new Map<string, Value>();
  for (const step of isList(steps) ? steps : []) {
    const [f, key, balance] = isList(step) ? step : [];
    // Stop at the transaction's first write, because later reads may return its own writes.
    if (f !== 'r') break;
    if (accounts.includes(key as string)) found.set(key as string, balance ?? 0);
  }
  return found.size === accounts.length ? [...found] : undefined;
}

/** Tracks which nodes hold which locks. A crash releases all of a node's locks. */
export class LockHolders {
  private readonly inside = new Map<string, Set<string>>();

  constructor(private readonly property: Called<'mutual exclusion'>) {}

  see(event: ObservedEvent): LockEvent[] {
    const { enter, lock } = this.property;
    // A client has left once it asks to, because the next one may be let in before the reply arrives.
    const written: EventPattern = this.property.leave;
    const leave: EventPattern = written.event === 'ok' ? { ...written, event: 'invoke' } : written;
    const who = event.node ?? '';
    const held = this.inside.get(who) ?? new Set<string>();
    this.inside.set(who, held);
    if (isDown(event)) {
      const left = [...held].map((name): LockEvent => ({ type: 'leave', who, lock: name }));
      held.clear();
      return left;
    }
    const type = matches(enter, event) ? 'enter' : matches(leave, event) ? 'leave' : undefined;
    const isRefused = event.kind === 'ok' && replyOf(event) === false;
    if (type === undefined || isRefused) return [];
    const name = lock === undefined ? 'the lock' : text(event, lock);
    if (type === 'enter') held.add(name);
    else held.delete(name);
    return [{ type, who, lock: name }];
  }
}

/**
 * Evaluates a condition over time. An event pattern holds only at the instant of the event; an `inside` condition holds
 * between events too.
 */
export class ConditionEvaluator {
  /** For an `inside` condition, the nodes that are inside, each with the event by which it entered. */
  readonly inside = new Map<string, ObservedEvent>();
  /** The events by which the node that left last has entered and left. */
  lastStay: Readonly<Record<'entry' | 'exit', ObservedEvent>> | undefined;
  private readonly negated: ConditionEvaluator | undefined;

  constructor(private readonly condition: Condition) {
    if ('not' in condition) this.negated = new ConditionEvaluator(condition.not);
  }

  /** True if the condition holds after the latest event. */
  get now(): boolean {
    if (this.negated !== undefined) return !this.negated.now;
    if (!('inside' in this.condition)) return false;
    const { min = 0, max = Infinity } = this.condition.inside;
    return this.inside.size >= min && this.inside.size <= max;
  }

  /** Consumes an event, and returns true if the condition holds at that event. */
  at(event: ObservedEvent): boolean {
    if (this.negated !== undefined) return !this.negated.at(event);
    if (!('inside' in this.condition)) return matches(this.condition as EventPattern, event);
    const { enter, leave } = this.condition.inside;
    const node = event.node ?? '';
    const entry = this.inside.get(node);
    if (matches(enter, event)) this.inside.set(node, entry ?? event);
    else if (entry !== undefined && (isDown(event) || matches(leave, event))) {
      this.inside.delete(node);
      this.lastStay = { entry, exit: event };
    }
    return this.now;
  }
}
