import {
  broken,
  kept,
  missing,
  withSpent,
  type PropertyFinding,
  type PropertyOptions,
  type PropertyVerdict,
} from './finding.js';
import { checkOnline, OnlineProperty } from './online-property.js';

/** A node became the leader of a term. */
export interface LeadershipEvent {
  readonly node: string;
  /** A string stands for a term of any other type, such as a pair of a round and a node. */
  readonly term: number | string;
}

/** Checks Election Safety: each term has at most one leader. */
export function leaderUniqueness(
  trace: readonly LeadershipEvent[],
  options?: PropertyOptions,
): PropertyVerdict<'one leader a term'> {
  return checkOnline('one leader a term', trace, new LeaderUniqueness(options));
}

/** The incremental form of `leaderUniqueness`. It stores the first leader of each term. */
export class LeaderUniqueness extends OnlineProperty<LeadershipEvent, 'one leader a term'> {
  private readonly first = new Map<number | string, { readonly node: string; readonly at: number }>();

  protected judge({ node, term }: LeadershipEvent, at: number): PropertyFinding<'one leader a term'> | undefined {
    const before = this.first.get(term);
    if (before === undefined) {
      this.first.set(term, { node, at });
      this.remember(1);
      return undefined;
    }
    if (before.node === node) return undefined;
    const which = Number.isNaN(term) ? 'a term that is missing or not a number' : `term ${term}`;
    return broken('one leader a term', `${before.node} and ${node} are both leaders of ${which}`, [before.at, at]);
  }
}

/** A client entered or left the critical section of a lock. */
export interface LockEvent {
  readonly type: 'enter' | 'leave';
  /** The name of the client. */
  readonly who: string;
  readonly lock: string;
}

/** Checks that no two clients are in the critical section of the same lock at the same time. */
export function mutualExclusion(
  trace: readonly LockEvent[],
  options?: PropertyOptions,
): PropertyVerdict<'mutual exclusion'> {
  return checkOnline('mutual exclusion', trace, new MutualExclusion(options));
}

/** The incremental form of `mutualExclusion`. It stores the current holders of each lock. */
export class MutualExclusion extends OnlineProperty<LockEvent, 'mutual exclusion'> {
  private readonly inside = new Map<string, Map<string, number>>();

  protected judge({ type, who, lock }: LockEvent, at: number): PropertyFinding<'mutual exclusion'> | undefined {
    const holders = this.inside.get(lock) ?? new Map<string, number>();
    if (type === 'leave') {
      if (holders.delete(who)) this.remember(-1);
      if (holders.size === 0) this.inside.delete(lock);
      return undefined;
    }
    const other = [...holders].find(([name]) => name !== who);
    if (other !== undefined)
      return broken('mutual exclusion', `${who} entered the critical section of ${lock} while ${other[0]} was in it`, [
        other[1],
        at,
      ]);
    if (!holders.has(who)) this.remember(1);
    holders.set(who, at);
    this.inside.set(lock, holders);
    return undefined;
  }
}

/** A message was sent, or was delivered to its receiver. */
export interface DeliveryEvent {
  readonly type: 'sent' | 'delivered';
  readonly message: string;
}

/** The name of a delivery guarantee. */
export type DeliveryProperty = 'at most once' | 'at least once' | 'exactly once';

/** The options of `deliveryCounts`. */
export interface DeliveryOptions extends PropertyOptions {
  /** True if the run has ended, so that an undelivered message will never be delivered. */
  readonly complete?: boolean;
}

/**
 * Checks at-most-once, at-least-once and exactly-once delivery. An undelivered message is a violation only if the trace
 * is `complete`.
 */
export function deliveryCounts(
  trace: readonly DeliveryEvent[],
  { complete = false, ...options }: DeliveryOptions = {},
): PropertyVerdict<DeliveryProperty>[] {
  const online = new AtMostOnce(options);
  let twice: PropertyFinding | undefined;
  for (const event of trace) {
    const found = online.feed(event);
    twice ??= found;
  }
  const { exhausted, spent } = online;
  const lost = exhausted === undefined ? online.undelivered() : undefined;
  const most = (name: DeliveryProperty): PropertyVerdict<DeliveryProperty> =>
    withSpent(name, twice === undefined ? (exhausted ?? kept(name)) : { ...twice, property: name }, spent);
  const least = (name: DeliveryProperty): PropertyVerdict<DeliveryProperty> => {
    const found =
      lost === undefined ? kept(name) : missing(name, complete, `${lost[0]} was sent but not delivered`, [lost[1]]);
    return withSpent(name, exhausted ?? found, spent);
  };
  return [
    most('at most once'),
    least('at least once'),
    twice === undefined ? least('exactly once') : most('exactly once'),
  ];
}

/**
 * Checks at-most-once delivery incrementally. It stores every message id, because a duplicate may arrive at any time.
 */
export class AtMostOnce extends OnlineProperty<DeliveryEvent, 'at most once'> {
  private readonly sent = new Map<string, number>();
  private readonly arrived = new Map<string, number>();

  protected judge({ type, message }: DeliveryEvent, at: number): PropertyFinding<'at most once'> | undefined {
    const seen = type === 'sent' ? this.sent : this.arrived;
    const before = seen.get(message);
    if (before === undefined) {
      seen.set(message, at);
      this.remember(1);
    }
    if (type === 'sent') return undefined;
    if (before !== undefined) return broken('at most once', `${message} was delivered twice`, [before, at]);
    if (this.sent.has(message)) return undefined;
    return broken('at most once', `${message} was delivered but never sent`, [at]);
  }

  /** Returns the first undelivered message and the position at which it was sent. */
  undelivered(): readonly [message: string, at: number] | undefined {
    return [...this.sent].find(([message]) => !this.arrived.has(message));
  }
}

/** The result of one read of all accounts. */
export interface BalanceRead {
  readonly balances: Readonly<Record<string, number | bigint>>;
}

/** The options of `conservation`. */
export interface ConservationOptions extends PropertyOptions {
  /** Whether balances may be negative. Defaults to false. */
  readonly mayOverdraw?: boolean;
}

/** Checks that transfers neither create nor destroy money: every read of all accounts must add up to `total`. */
export function conservation(
  reads: readonly BalanceRead[],
  total: number | bigint,
  options?: ConservationOptions,
): PropertyVerdict<'conservation'> {
  return checkOnline('conservation', reads, new Conservation(total, options));
}

/** Fractions such as 0.1 have no exact sum in floating point. */
const ROUNDING_MAX = 1e-6;

/** The incremental form of `conservation`. It uses constant memory. */
export class Conservation extends OnlineProperty<BalanceRead, 'conservation'> {
  private readonly total: bigint;
  private readonly mayOverdraw: boolean;

  constructor(total: number | bigint, { mayOverdraw = false, ...options }: ConservationOptions = {}) {
    super(options);
    this.total = BigInt(total);
    this.mayOverdraw = mayOverdraw;
  }

  protected judge({ balances }: BalanceRead, at: number): PropertyFinding<'conservation'> | undefined {
    const accounts = Object.entries(balances);
    this.spend(accounts.length);
    let sum = 0n;
    let fractions = 0;
    for (const [account, balance] of accounts) {
      const whole = typeof balance === 'number' ? Math.trunc(balance) : balance;
      sum += BigInt(whole);
      if (typeof balance === 'number') fractions += balance % 1;
      if (!this.mayOverdraw && balance < 0)
        return broken('conservation', `account ${account} has a negative balance of ${balance}`, [at]);
    }
    if (Math.abs(Number(sum - this.total) + fractions) < ROUNDING_MAX) return undefined;
    const found = fractions === 0 ? sum : Number(sum) + fractions;
    return broken('conservation', `the balances add up to ${found}, expected ${this.total}`, [at]);
  }
}
