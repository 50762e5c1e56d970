import { definedFields } from '../../base/maps.js';
import {
  UsageError,
  type AnyProtocol,
  type Distribution,
  type HandAction,
  type Intervention,
  type Micros,
  type Plain,
  type Simulation,
  type TraceEvent,
} from '../../engine/index.js';
import { isComposed, zonesOfParts } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { splitQualified } from '../../engine/protocol/system-layout.js';
import { openRun, type LiveRun } from '../run/live-run.js';
import { withPlan } from '../run/plan.js';
import type { RunOptions, ScenarioRun } from '../check/scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import { isTwin } from '../../engine/layout/twin-names.js';
import { IO_TIMER, SystemCalls } from './system-calls.js';

/** A latency much longer than the run, so that no message arrives unless the script delivers it. */
const NEVER: Micros = 562_949_953_421_312;
const HOUR: Micros = 3_600_000_000;
/** Each action takes one microsecond of simulation time, so that diagrams show the actions in order. */
const INSTANT: Micros = 1;
const DELIVERIES_MAX = 10_000;
const TIMERS_MAX = 50;

/** A filter for messages in flight. An omitted field matches any message. `from` and `to` are as for `select`. */
export interface Selection {
  readonly from?: string;
  readonly to?: string;
  readonly type?: string;
  /** Selects the n-th message of its type on its link, starting at 1. */
  readonly number?: number;
}

/** A message that has been sent but not yet delivered. */
export interface MessageInFlight {
  /** The message ID, such as `n1>n2 Vote#1`. */
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly number: number;
  readonly body: Plain;
}

/** Returns the message types of a protocol's requests and replies. */
export function callTypes(protocol: AnyProtocol): string[] {
  const replies = ['ok', 'fail', 'redirect', ...(isComposed(protocol) ? ['unknown'] : [])];
  return [
    ...Object.keys(protocol.onRequest).map((name) => `request:${name}`),
    ...replies.map((name) => `reply:${name}`),
  ];
}

/**
 * Returns a copy of the scenario in which clocks are stopped and messages between nodes are held until a script
 * delivers them. Client messages and disk operations still proceed automatically.
 */
function standingStill(scenario: Scenario): Scenario {
  const types = callTypes(scenario.protocol);
  // The calls between parts have the same types as the messages of clients, but the script must deliver them.
  const ofParts = isComposed(scenario.protocol)
    ? [{ from: 'all', to: 'all', types, latency: { constant: NEVER } }]
    : [];
  const { faults: _, clients: __, script: ___, ...rest } = scenario;
  return {
    ...rest,
    until: HOUR,
    clocks: { byHand: true },
    network: {
      ...scenario.network,
      latency: { constant: NEVER },
      links: [...(scenario.network?.links ?? []), { types, latency: { constant: 0 } }, ...ofParts],
    },
  };
}

/**
 * A run that advances only when you tell it to. A message arrives when you deliver it, a timer fires when you advance
 * its node's clock, and clients send only the requests that you give them. Each method completes its action before it
 * returns.
 *
 * @example
 * ```ts
 * import { StillRun, scenarioNamed, type Scenario } from 'splitbrain/scenarios';
 *
 * const run = new StillRun(scenarioNamed('raft/leader-crash') as Scenario, { seed: '1' });
 * run.tickUntil('n1', 'candidate');
 * run.deliver({ from: 'n1', to: 'n2' }); // => 1
 * ```
 */
export class StillRun {
  readonly scenario: Scenario;
  readonly live: LiveRun;
  /** The result of `judge`; null until it is called. */
  judged: ScenarioRun | null = null;
  /** The nodes whose messages to themselves are held. */
  readonly holding = new Set<string>();
  /**
   * The latency of the scenario before it was stopped.
   *
   * @internal
   */
  readonly ownLatency: Distribution | undefined;
  private readonly calls: SystemCalls;
  private clients = 0;
  private told = 0;
  /** The simulation time after the latest action. */
  private reached: Micros = 0;

  constructor(scenario: Scenario, options: Pick<RunOptions, 'seed' | 'bug' | 'host' | 'twins'>) {
    this.scenario = standingStill(scenario);
    this.ownLatency = scenario.network?.latency;
    this.live = openRun(this.scenario, { ...options, trace: 'states', requireChecks: true });
    this.calls = new SystemCalls(this.simulation, scenario.protocol);
    this.simulation.goTo({ time: 0 });
  }

  /** The underlying simulation, for inspecting node state. */
  get simulation(): Simulation {
    return this.live.simulation;
  }

  /** The names of the nodes, and of the twins that have started. */
  get nodes(): readonly string[] {
    const { simulation } = this;
    return simulation.system.nodes.ids.filter((name) => !isTwin(name) || simulation.node(name) !== undefined);
  }

  /**
   * Returns the nodes that a word selects now. The word is the name of a node or, in a composed system, a part (`db`),
   * a copy (`db2`) or a role in either (`db2/leader`).
   *
   * @throws UsageError if no running node has the role
   */
  select(word: string): readonly string[] {
    if (isTwin(word) && !this.nodes.includes(word)) throw new UsageError('no-effect', `there is no twin ${word}`);
    const zones = new Map(Object.entries(zonesOfParts(this.scenario.protocol)));
    const [group, role] = splitQualified(word);
    if (group === undefined || this.nodes.includes(word)) return zones.get(word) ?? [word];
    const { simulation } = this;
    const found = (zones.get(group) ?? []).filter(
      (node) => simulation.node(node)!.up && simulation.role(node)?.name === role,
    );
    if (found.length === 0) throw new UsageError('no-effect', `no node of ${group} has the role ${role}`);
    return found;
  }

  /** True if the scenario has checks that only `judge` runs. */
  get hasFinalChecks(): boolean {
    return this.scenario.check !== undefined || (this.scenario.properties ?? []).length > 0;
  }

  /**
   * Applies any intervention that an interactive run supports.
   *
   * @throws UsageError if the intervention is invalid or has no effect
   */
  do(action: HandAction): void {
    this.simulation.intervene(action);
    this.pass(INSTANT);
    if (!nodeKindOf(this.scenario.protocol).declaresMessages) this.deliverPacketsOfClients();
  }

  /** The packets of client programs have ordinary labels, so the link rule of `standingStill` does not match them. */
  private deliverPacketsOfClients(): void {
    const { nodes, simulation } = this;
    for (let delivered = 0; delivered < DELIVERIES_MAX && simulation.ending === null; delivered++) {
      const next = this.messages().find(({ from, to }) => !nodes.includes(from) || !nodes.includes(to));
      if (next === undefined) return;
      simulation.intervene({ do: 'deliver', message: next.name });
      this.pass(INSTANT);
    }
  }

  /** Advances simulation time by `time` microseconds, for disks and waiting clients. The nodes' clocks do not move. */
  wait(time: Micros): void {
    const { simulation, calls } = this;
    if (simulation.system.os === null) return this.pass(time);
    const end = simulation.now + time;
    while (simulation.ending === null) {
      const { now } = simulation;
      const pending = calls.pending();
      const [first] = pending;
      const isDue = first !== undefined && first.left <= 0 && now <= end;
      if (isDue) this.do({ do: 'timeout', node: first.node, timer: IO_TIMER, key: first.key });
      else if (now >= end) return;
      else this.pass(Math.min(end - now, first?.left ?? Infinity, this.timeToNextEvent()));
      calls.noteWait(pending, simulation.now - now);
    }
  }

  /** Any event, such as the opening of a connection, may make a program begin a system call. */
  private timeToNextEvent(): Micros {
    const { now } = this.simulation;
    const times = this.simulation.pendingEvents().map(({ time }) => time ?? Infinity);
    return Math.min(...times.filter((time) => time > now)) - now;
  }

  private pass(time: Micros): void {
    this.simulation.goTo({ time: this.simulation.now + time });
    this.reached = this.simulation.now;
  }

  /** Returns a scenario and a list of interventions that replay this run up to the current point. */
  recorded(): { readonly scenario: Scenario; readonly interventions: readonly Intervention[] } {
    const kept = ['nodes', 'standby', 'zones', 'options', 'nodeOptions', 'state', 'network', 'clocks', 'disk'] as const;
    const plan = { ...definedFields(this.scenario, kept), until: this.reached + INSTANT };
    return { scenario: withPlan(this.scenario, plan), interventions: this.simulation.interventions };
  }

  /** Returns the messages in flight between nodes, in the order in which they were sent. */
  messages(selection: Selection = {}): MessageInFlight[] {
    const all = this.simulation.pendingEvents().flatMap(({ kind, what, time, body }) => {
      // A pending message without a delivery time has already arrived and is queued at a paused node.
      if (kind !== 'message' || time === null) return [];
      const [, from, to, type, number] = /^(\S+)>(\S+) (.+)#(\d+)$/.exec(what) as unknown as string[];
      return [{ name: what, from: from!, to: to!, type: type!, number: Number(number), body }];
    });
    const [senders, receivers] = [selection.from, selection.to].map((end) =>
      end === undefined ? null : this.select(end),
    );
    return all.filter(
      ({ from, to, type, number }) =>
        (senders?.includes(from) ?? true) &&
        (receivers?.includes(to) ?? true) &&
        (selection.type ?? type) === type &&
        (selection.number ?? number) === number,
    );
  }

  /**
   * Delivers the selected messages that are currently in flight, but not the replies to them. Returns the number of
   * messages delivered.
   */
  deliver(selection: Selection = {}): number {
    return this.toEach('deliver', selection);
  }

  /** Drops the selected messages. Returns the number of messages dropped. */
  lose(selection: Selection = {}): number {
    return this.toEach('lose', selection);
  }

  /** Duplicates the selected messages. Returns the number of messages duplicated. */
  double(selection: Selection = {}): number {
    return this.toEach('double', selection);
  }

  /**
   * Keeps a node's further messages to itself in flight, so that they can be delivered or lost like any others. A crash
   * of the node loses them.
   */
  hold(node: string): void {
    if (this.holding.has(node)) return;
    this.do({ do: 'hold', sender: node, until: NEVER });
    this.holding.add(node);
  }

  /** Delivers a node's held messages to itself in order, and lets its further ones arrive at once again. */
  release(node: string): void {
    if (!this.holding.delete(node)) return;
    // The hold ends last, because the node's answers to itself would otherwise overtake the held messages.
    this.settle([node]);
    if (this.simulation.ending === null) this.do({ do: 'hold', sender: node, until: this.simulation.now });
  }

  /** Changes values in the selected messages, by paths such as `entries.0.term`. Returns the number of messages. */
  lie(selection: Selection, set: Readonly<Record<string, Plain>>): number {
    const messages = this.messages(selection);
    for (const message of new Set(messages.map(({ name }) => name))) this.do({ do: 'lie', message, set });
    return messages.length;
  }

  /**
   * Delivers messages among these nodes, including replies, until none is in flight.
   *
   * @returns false if the nodes are still sending after 10,000 deliveries
   */
  settle(nodes: readonly string[] = this.nodes): boolean {
    for (let delivered = 0; delivered < DELIVERIES_MAX && this.simulation.ending === null; delivered++) {
      const next = this.messages().find(({ from, to }) => nodes.includes(from) && nodes.includes(to));
      if (next === undefined) return true;
      this.do({ do: 'deliver', message: next.name });
    }
    return this.simulation.ending !== null;
  }

  /** Advances one node's clock by `by` microseconds, firing its timers as they become due. */
  tick(node: string, by: Micros): void {
    this.do({ do: 'tick', node, by });
  }

  /**
   * Advances one node's clock until the named timer has fired or the node has the named role. At least one timer always
   * fires, so a node that is already a candidate starts another election.
   *
   * @returns false if the goal is not reached within 50 timers
   */
  tickUntil(node: string, roleOrTimer: string): boolean {
    const isTimer = Object.hasOwn(this.scenario.protocol.onTimer, roleOrTimer);
    for (let fired = 0; fired < TIMERS_MAX; fired++) {
      const next = this.timers(node)[0];
      if (next === undefined) return false;
      const before = this.simulation.trace!.length;
      this.tick(node, next.in);
      const isThere = isTimer ? this.hasFired(roleOrTimer, before) : this.simulation.role(node)?.name === roleOrTimer;
      if (isThere) return true;
    }
    return false;
  }

  /** One tick fires all timers that are due at its end, unless one of them cancels another. */
  private hasFired(timer: string, afterEvent: number): boolean {
    const trace = this.simulation.trace!;
    for (let id = afterEvent + 1; id <= trace.length; id++) {
      const { kind, name } = trace.event(id);
      if (kind === 'timer' && name === timer) return true;
    }
    return false;
  }

  /**
   * Returns a node's pending timers, earliest first. `in` is the remaining time on the node's clock, in microseconds.
   */
  timers(node: string): { readonly name: string; readonly in: Micros }[] {
    const now = this.simulation.clock(node)?.monotonic ?? 0;
    return this.simulation
      .pendingEvents()
      .filter(({ kind, at, onClock }) => kind === 'timer' && at === node && onClock !== undefined)
      .map(({ what, onClock }) => ({ name: what.replace('timer ', ''), in: onClock! - now }))
      .sort((a, b) => a.in - b.in);
  }

  /** Sends a request to a node from a new client. Returns the client's name. */
  ask(node: string, request: string, args?: Plain): string {
    const client = `c${++this.clients}`;
    this.do({ do: 'request', client, request, target: node, ...(args === undefined ? {} : { args }) });
    return client;
  }

  /** Ends the run and performs its checks. Returns the verdict, or one line per violation. */
  judge(): string[] {
    this.judged = this.live.finish();
    const { verdict, violations, undecided } = this.judged;
    // Discard the events of clients that were still waiting when the run ended, because no script action produced them.
    this.news();
    if (verdict === 'undecided') return [`undecided: ${undecided!}`];
    return verdict === 'ok' ? ['ok'] : violations.map(({ property, message }) => `BROKEN ${property}: ${message}`);
  }

  /** Returns the trace events since the previous call. */
  news(): TraceEvent[] {
    const trace = this.simulation.trace!;
    const news: TraceEvent[] = [];
    while (this.told < trace.length) news.push(trace.event(++this.told));
    return news;
  }

  private toEach(what: 'deliver' | 'lose' | 'double', selection: Selection): number {
    const messages = this.messages(selection);
    for (const { name } of messages) if (this.simulation.ending === null) this.do({ do: what, message: name });
    return messages.length;
  }
}
