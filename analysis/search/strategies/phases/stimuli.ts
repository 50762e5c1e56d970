import { uniqueBaseOf } from '../../../../engine/clients/unique-base.js';
import type { WaitingMessage } from '../../../../engine/control/held-run.js';
import type { HandAction, Micros, OperationSpec } from '../../../../engine/index.js';
import { filledIn, mentions, withChoices } from '../../../../engine/operations/template.js';
import type { PlanRandom } from '../../../../harness/search-entry.js';
import type { Habits } from './habits.js';
import type { Schedule } from './schedule.js';

const OLD_MAX = 8;

/** The events that begin a phase. Each method takes its steps, and returns the messages that they have sent. */
export class Stimuli {
  /** True if no node has accepted the last request, and nothing has changed since. */
  isRefused = false;
  private requestsLeft: number;
  private readonly operations: readonly (readonly [weight: number, OperationSpec])[];
  private readonly clientIndices: readonly number[];
  private uniques: number;
  private readonly repairs: HandAction[];
  private lastKey: string | undefined;

  constructor(
    private readonly schedule: Schedule,
    private readonly random: PlanRandom,
    private readonly habits: Habits,
  ) {
    const { operations, scenario, script } = schedule.stage;
    // The values that people write in scripts are small.
    this.uniques = uniqueBaseOf(scenario.protocol) + (script === undefined ? 0 : 1_000);
    this.clientIndices = Array.from({ length: Math.max(1, scenario.clients?.count ?? 1) }, (_, i) => i);
    this.repairs = random.shuffled(script?.repairs ?? []);
    this.operations = operations.map((one) => [random.pick([1, 2]) * (mentionsNode(one) ? 2 : 1), one]);
    this.requestsLeft = operations.length && Math.min(habits.requestsMax, scenario.clients?.operationsMax ?? Infinity);
  }

  get mayRequest(): boolean {
    return this.requestsLeft > 0 && !this.isRefused;
  }

  /**
   * Waits for a timer of one of the nodes. The messages of the timers that fire before it stay held.
   * @param isNext true to take the next timer, as a healthy group would
   * @returns null if these nodes have no timer
   */
  timer(among: readonly number[], isNext: boolean): WaitingMessage[] | null {
    const { random, schedule, lastKey } = this;
    const { run, timeLeft } = schedule;
    const all: { node: number; name: string; key: string | undefined; left: Micros }[] = [];
    for (const node of among)
      for (const { name, key, left } of run.system.timers.runningOn(node))
        if (left < timeLeft) all.push({ node, name, key, left });
    all.sort((a, b) => a.left - b.left);
    if (all.length === 0) return null;
    const related =
      lastKey !== undefined && random.chance(this.habits.sameKey) ? all.filter(({ key }) => key === lastKey) : [];
    const timers = related.length > 0 ? related : all;
    const any = isNext ? timers[0]! : random.pick(timers);
    const { node, name, key, left } = random.chance(this.habits.earliest)
      ? timers.find((one) => one.name === any.name)!
      : any;
    const [before, due] = [run.sent.length, run.now + left];
    this.lastKey = key;
    schedule.take({ kind: 'timer', node, name, key });
    return run.sent.slice(before).filter(({ from, sentAt }) => from === node && sentAt >= due);
  }

  /** Offers a request to one node after another, until one does not redirect it. This needs no roles. */
  request(among: readonly number[], operations = this.operations): WaitingMessage[] {
    const { random, schedule } = this;
    const { clients, nodes } = schedule.run.system;
    const { target: policy = 'leader' } = schedule.stage.scenario.clients ?? {};
    const idle = this.clientIndices.filter((one) => clients.activity(one) === 'idle');
    const drawn = random.pick(idle.length > 0 ? idle : this.clientIndices);
    const { request, args: template, by, target } = random.weighted(operations);
    const client = by === undefined ? `c${drawn + 1}` : random.pick(by);
    const index = Number(client.slice(1)) - 1;
    if (!idle.includes(index)) this.act({ do: 'give-up', client });
    const chosen = withChoices(template, (values) => random.pick(values));
    const args = filledIn(chosen, (variable) => {
      if (variable === '$unique') return ++this.uniques;
      return variable === '$node' ? random.pick(nodes.ids) : variable;
    });
    this.requestsLeft--;
    if (target !== undefined)
      return this.act({ do: 'request', client, request, args, target: random.pick([target].flat()) });
    if (policy !== 'leader' && policy !== 'random') return this.act({ do: 'request', client, request, args });
    for (const node of among.filter((one) => nodes.isUp(one))) {
      const sent = this.act({ do: 'request', client, request, args, target: nodes.ids[node]! });
      if (clients.activity(index) !== 'backing-off') return sent;
      this.act({ do: 'give-up', client });
    }
    this.requestsLeft++;
    this.isRefused = true;
    return [];
  }

  /** Offers a node a request that carries a new value, if the workload has one. */
  update(node: number): WaitingMessage[] {
    const updates = this.operations.filter(([, { args }]) => mentions(args, '$unique'));
    return this.request([node], updates.length > 0 ? updates : this.operations);
  }

  /** Sometimes ends one of the faults that a script has left behind. Returns null otherwise. */
  repair(): WaitingMessage[] | null {
    return this.repairs.length > 0 && this.random.chance(0.25) ? this.act(this.repairs.pop()!) : null;
  }

  restart(node: number): WaitingMessage[] {
    const { stage, run } = this.schedule;
    const target = run.system.nodes.ids[node]!;
    return this.act({ do: 'crash', target, for: stage.gap, ...(stage.isSurvivable && { survivable: true }) });
  }

  /** Resets the connections of a node, which is the only way to lose their messages. */
  disconnect(node: number): WaitingMessage[] {
    const { stage, run } = this.schedule;
    return this.act({ do: 'partition', shape: { isolate: run.system.nodes.ids[node]! }, for: stage.gap });
  }

  /** Delivers one old message. Each type is equally likely, or nearly all would be heartbeats. */
  straggler(): WaitingMessage[] {
    const { random, schedule } = this;
    const { sent } = schedule.run;
    const [before, waiting] = [sent.length, sent.filter((one) => schedule.isDeliverable(one))];
    if (waiting.length === 0) return [];
    const type = random.pick([...new Set(waiting.map((one) => one.type))]);
    const alike = waiting.filter((one) => one.type === type);
    schedule.deliver(alike.at(-1 - Math.floor(random.unit() * random.unit() * alike.length))!);
    return sent.slice(before);
  }

  /** Returns some of the messages that are still on their way to a node, without delivering them. */
  oldMessagesTo(node: number, types: ReadonlySet<string>): readonly WaitingMessage[] {
    const { random, schedule } = this;
    return random.sample(
      schedule.run.sent.filter((one) => one.to === node && schedule.isDeliverable(one) && types.has(one.type)),
      OLD_MAX,
    );
  }

  /** Returns a recent message of each sender and type that is still on its way to a node, in random order. */
  backlogOf(node: number): readonly WaitingMessage[] {
    const { random, schedule } = this;
    const waiting = schedule.run.sent.filter((message) => message.to === node && schedule.isDeliverable(message));
    const kinds = Map.groupBy(waiting, ({ from, type }) => `${from} ${type}`).values();
    const chosen = Array.from(kinds, (alike) => (random.chance(0.7) ? alike.at(-1)! : random.pick(alike)));
    return random.shuffled(chosen).slice(0, OLD_MAX);
  }

  private act(action: HandAction): WaitingMessage[] {
    const { sent } = this.schedule.run;
    const before = sent.length;
    this.schedule.take({ kind: 'act', action });
    return sent.slice(before);
  }
}

/** A request that names a node stands for several different requests. */
function mentionsNode({ args }: OperationSpec): boolean {
  return mentions(args, '$node');
}
