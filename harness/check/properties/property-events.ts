import type {
  BalanceRead,
  BroadcastEvent,
  DeliveryEvent,
  ElectionEvent,
  LeadershipEvent,
  LockEvent,
  UpdateEvent,
} from '../../../checkers/index.js';
import type { CommitmentEvent } from '../../../checkers/properties/atomic-commitment.js';
import { bytesText, isBytes } from '../../../engine/content/bytes.js';
import { plainEquals, toJson, type HistoryEvent, type ObservedEvent, type Plain } from '../../../engine/index.js';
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

export function fieldOf({ body }: ObservedEvent, field: string): Plain {
  return typeof body === 'object' && body !== null ? (body as Readonly<Record<string, Plain>>)[field] : undefined;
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
  return matches(leads, event) ? { node: event.node ?? '', term: Number(text(event, term)) } : undefined;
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
 * Converts a successful operation to a read or write. Other outcomes are ignored, because an update without a reply may
 * not have taken effect.
 */
export function updateOf({ read }: Called<'no lost update'>, event: ObservedEvent): UpdateEvent | undefined {
  if (event.kind !== 'ok') return undefined;
  const { key = null, value } = event.body as unknown as HistoryEvent;
  return { type: event.name === read ? 'read' : 'write', who: event.node ?? '', key, value };
}

export function balancesIn(
  { request, accounts }: Called<'conservation'>,
  event: ObservedEvent,
): BalanceRead | undefined {
  if (!matches({ event: 'ok', name: request }, event)) return undefined;
  const { value } = event.body as unknown as HistoryEvent;
  if (accounts === undefined) return { balances: value as Readonly<Record<string, number>> };
  const steps = value as readonly (readonly [f: string, key: string, value: number | null])[];
  const found = new Map<string, number>();
  for (const [f, key, balance] of steps) {
    // Stop at the transaction's first write, because later reads may return its own writes.
    if (f !== 'r') break;
    if (accounts.includes(key)) found.set(key, balance ?? 0);
  }
  return found.size === accounts.length ? { balances: Object.fromEntries(found) } : undefined;
}

/** Tracks which nodes hold which locks. A crash releases all of a node's locks. */
export class LockHolders {
  private readonly inside = new Map<string, Set<string>>();

  constructor(private readonly property: Called<'mutual exclusion'>) {}

  see(event: ObservedEvent): LockEvent[] {
    const { enter, leave, lock } = this.property;
    const who = event.node ?? '';
    const held = this.inside.get(who) ?? new Set<string>();
    this.inside.set(who, held);
    if (isDown(event)) {
      const left = [...held].map((name): LockEvent => ({ type: 'leave', who, lock: name }));
      held.clear();
      return left;
    }
    const type = matches(enter, event) ? 'enter' : matches(leave, event) ? 'leave' : undefined;
    if (type === undefined) return [];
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
