import type { HandAction, Intervention, Micros, Plain, Simulation, TraceEvent } from '../../engine/index.js';
import { openRun, type LiveRun } from '../run/live-run.js';
import { withPlan } from '../run/plan.js';
import type { RunOptions, ScenarioRun } from '../run/run.js';
import { nodesOf, type Scenario } from '../schema/scenario.js';
import type { RunPlan } from '../schema/schema.js';

/** Far beyond the end of the run: no message arrives by itself. */
const NEVER: Micros = 562_949_953_421_312;
const HOUR: Micros = 3_600_000_000;
/** Each thing that is done takes a microsecond of true time, so that pictures show the order. */
const INSTANT: Micros = 1;
const DELIVERIES_MAX = 10_000;
const TIMERS_MAX = 50;

/** Some of the messages in flight. What is not said is any. */
export interface Selection {
  readonly from?: string;
  readonly to?: string;
  readonly type?: string;
  /** Only the so many-th of its type on its link. */
  readonly number?: number;
}

export interface MessageInFlight {
  /** `n1>n2 Vote#1` */
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly number: number;
  readonly body: Plain;
}

/** The same nodes and options, in a world in which nothing happens by itself. Only clients and disks are as quick as they were. */
export function standingStill(scenario: Scenario): Scenario {
  const types = Object.keys(scenario.protocol.onRequest).map((request) => `request:${request}`);
  const ofClients = [...types, 'reply:ok', 'reply:fail', 'reply:redirect'];
  const { faults: _, clients: __, script: ___, ...rest } = scenario;
  return {
    ...rest,
    until: HOUR,
    clocks: { byHand: true },
    network: {
      ...scenario.network,
      latency: { constant: NEVER },
      links: [...(scenario.network?.links ?? []), { types: ofClients, latency: { constant: 0 } }],
    },
  };
}

/**
 * A run that stands still: a message arrives when it is delivered, a timer fires when its node's clock is told to go on, and clients ask what
 * they are told to. Every method does one thing, which has happened when it returns.
 *
 * @example
 * const run = new StillRun(scenario, { seed: '1' });
 * run.tickUntil('n1', 'candidate');
 * run.deliver({ from: 'n1', to: 'n2' });
 */
export class StillRun {
  readonly scenario: Scenario;
  readonly live: LiveRun;
  /** The result of `judge`; null until it is called. */
  judged: ScenarioRun | null = null;
  private clients = 0;
  private told = 0;
  /** How far it has come by what was done. */
  private reached: Micros = 0;

  constructor(scenario: Scenario, options: Pick<RunOptions, 'seed' | 'bug' | 'host'>) {
    this.scenario = standingStill(scenario);
    this.live = openRun(this.scenario, { ...options, trace: 'states', requireChecks: true });
    this.simulation.goTo({ time: 0 });
  }

  get simulation(): Simulation {
    return this.live.simulation;
  }

  get nodes(): readonly string[] {
    return nodesOf(this.scenario);
  }

  /** Does the scenario have checks that only `judge` runs? */
  get hasFinalChecks(): boolean {
    return this.scenario.check !== undefined || (this.scenario.properties ?? []).length > 0;
  }

  /** Does anything that can be done to a live run by hand. @throws UsageError where it cannot be done, or has no effect */
  do(action: HandAction): void {
    this.simulation.intervene(action);
    this.wait(INSTANT);
  }

  /** True time passes: for disks, and for clients that wait. The clocks of the nodes stand still. */
  wait(time: Micros): void {
    this.simulation.goTo({ time: this.simulation.now + time });
    this.reached = this.simulation.now;
  }

  /** The same run as one that goes by itself, and ends here: its scenario, and what was done by hand. */
  recorded(): { readonly scenario: Scenario; readonly interventions: readonly Intervention[] } {
    const { nodes, standby, zones, options, nodeOptions, network, clocks, disk } = this.scenario;
    const parts = { nodes, standby, zones, options, nodeOptions, network, clocks, disk, until: this.reached + INSTANT };
    const plan = Object.fromEntries(
      Object.entries(parts).filter(([, part]) => part !== undefined),
    ) as unknown as RunPlan;
    return { scenario: withPlan(this.scenario, plan), interventions: this.simulation.interventions };
  }

  /** The messages between nodes that have not arrived, in the order in which they were sent. */
  messages(selection: Selection = {}): MessageInFlight[] {
    const all = this.simulation.pendingEvents().flatMap(({ kind, what, time, body }) => {
      // One without a time has arrived, and waits for a node that is paused.
      if (kind !== 'message' || time === null) return [];
      const [, from, to, type, number] = /^(\S+)>(\S+) (.+)#(\d+)$/.exec(what) as unknown as string[];
      return [{ name: what, from: from!, to: to!, type: type!, number: Number(number), body }];
    });
    return all.filter((message) => isOf(selection, message));
  }

  /** Delivers the messages that are in flight now, and not what is sent in answer. @returns how many */
  deliver(selection: Selection = {}): number {
    return this.toEach('deliver', selection);
  }

  lose(selection: Selection = {}): number {
    return this.toEach('lose', selection);
  }

  /** Each arrives once more. */
  double(selection: Selection = {}): number {
    return this.toEach('double', selection);
  }

  /**
   * Delivers messages among these nodes, and what is sent in answer, until none is in flight.
   *
   * @returns false if they still talk after ten thousand messages
   */
  settle(nodes: readonly string[] = this.nodes): boolean {
    for (let delivered = 0; delivered < DELIVERIES_MAX && this.simulation.ending === null; delivered++) {
      const next = this.messages().find(({ from, to }) => nodes.includes(from) && nodes.includes(to));
      if (next === undefined) return true;
      this.do({ do: 'deliver', message: next.name });
    }
    return this.simulation.ending !== null;
  }

  /** The clock of one node goes on, and its timers fire as they come due. */
  tick(node: string, by: Micros): void {
    this.do({ do: 'tick', node, by });
  }

  /**
   * The clock of one node goes on until the timer of this name has fired, or until the node has this role. One that has the role already goes on
   * to its next timer: a candidate stands once more.
   *
   * @returns false if this never happens
   */
  tickUntil(node: string, roleOrTimer: string): boolean {
    const isTimer = Object.hasOwn(this.scenario.protocol.onTimer, roleOrTimer);
    for (let fired = 0; fired < TIMERS_MAX; fired++) {
      const next = this.timers(node)[0];
      if (next === undefined) return false;
      this.tick(node, next.in);
      const isThere = isTimer
        ? next.name.split(' ')[0] === roleOrTimer
        : this.simulation.role(node)?.name === roleOrTimer;
      if (isThere) return true;
    }
    return false;
  }

  /** The timers that a node has set, and what is left of each on the node's clock; first what is due first. */
  timers(node: string): { readonly name: string; readonly in: Micros }[] {
    const now = this.simulation.clock(node)?.monotonic ?? 0;
    return this.simulation
      .pendingEvents()
      .filter(({ kind, at, onClock }) => kind === 'timer' && at === node && onClock !== undefined)
      .map(({ what, onClock }) => ({ name: what.replace('timer ', ''), in: onClock! - now }))
      .sort((a, b) => a.in - b.in);
  }

  /** A client that has not asked anything yet asks a node. @returns its name */
  ask(node: string, request: string, args?: Plain): string {
    const client = `c${++this.clients}`;
    this.do({ do: 'request', client, request, target: node, ...(args === undefined ? {} : { args }) });
    return client;
  }

  /** Ends the run. @returns the verdict in words, and what is broken */
  judge(): string[] {
    this.judged = this.live.finish();
    const { verdict, violations, undecided } = this.judged;
    // What clients that still wait do at the end is no answer to anything.
    this.news();
    if (verdict === 'undecided') return [`undecided: ${undecided!}`];
    return verdict === 'ok' ? ['ok'] : violations.map(({ property, message }) => `BROKEN ${property}: ${message}`);
  }

  /** Everything that has happened since the last call. */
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

function isOf({ from, to, type, number }: Selection, message: MessageInFlight): boolean {
  return (
    (from ?? message.from) === message.from &&
    (to ?? message.to) === message.to &&
    (type ?? message.type) === message.type &&
    (number ?? message.number) === message.number
  );
}
