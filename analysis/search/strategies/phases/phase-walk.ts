import type { WaitingMessage } from '../../../../engine/control/held-run.js';
import type { PlanRandom } from '../../../../harness/search-entry.js';
import type { Habits } from './habits.js';
import type { Schedule } from './schedule.js';
import { Stimuli } from './stimuli.js';

const PHASES_MAX = 40;
const EVENTS_MAX = 2_000;
/** A walk ends after this many stimuli in a row have sent nothing. */
const SILENT_MAX = 8;
const ROUNDS_MAX = 6;

/** The messages of one stimulus that are still in flight, and the node at which it began. */
interface Phase {
  readonly origin: number;
  readonly messages: WaitingMessage[];
}

/** Whether a phase is cut short at a random point, or else the first of its rounds that no other node hears. */
type Cut = boolean | { readonly unheardRound: number };

/**
 * Extends a schedule by random phases. In a phase, one stimulus spreads from its origin, while all other messages are
 * held. Each round reaches one node after another, and only until the origin begins the next round. That is a bare
 * quorum, whatever the protocol's quorums are. An epoch is a series of phases that prefer the same nodes, such as the
 * term of one leader.
 */
export class PhaseWalk {
  private readonly stimuli: Stimuli;
  private readonly majority: number;
  /** The nodes in order of preference, starting with the origin. */
  private order: readonly number[];
  /** The number of nodes that a round without a visible effect reaches. */
  private reachMax = 0;
  /** The type of message that the epoch withholds, which is one of those that have begun a later round. */
  private muted: string | undefined;
  private readonly types = new Set<string>();
  private readonly answerTypes = new Set<string>();
  private readonly suspended: Phase[] = [];
  private eventsMax: number;
  private streakLeft: number;
  private replies = 0;
  /** The number of phases that remain in the epoch. */
  private left = 0;

  constructor(
    private readonly schedule: Schedule,
    private readonly random: PlanRandom,
    private readonly habits: Habits,
  ) {
    const { nodes, kernel, clients } = schedule.run.system;
    this.stimuli = new Stimuli(schedule, random, this.habits);
    this.order = random.shuffled([...nodes.ids.keys()]);
    this.majority = Math.floor(nodes.count / 2) + 1;
    this.streakLeft = habits.streak;
    this.eventsMax = kernel.events + EVENTS_MAX;
    clients.watch(({ type }) => void (this.replies += Number(type === 'ok')));
  }

  walk(): void {
    const { random, habits, schedule } = this;
    const inFlight = schedule.run.sent.filter((one) => schedule.isDeliverable(one));
    let first = random.chance(0.6) ? phaseOf(inFlight) : null;
    for (let count = 0, silent = 0; count < PHASES_MAX && silent < SILENT_MAX && this.mayContinue; first = null) {
      const before = { order: this.order, replies: this.replies };
      const opens = this.left === 0;
      const phase = first ?? this.stimulate(opens);
      silent = phase === null ? silent + 1 : 0;
      if (this.stimuli.isRefused || silent > 2) this.left = 0;
      if (phase !== null) {
        count++;
        this.play(phase, opens, before);
      } else if (this.mayCrash && silent > 2 && random.chance(habits.restart)) this.interrupt(null);
    }
  }

  /**
   * Runs one phase, which may be cut short and followed by a restart.
   * @param before the state before the phase's stimulus
   */
  private play(phase: Phase, opens: boolean, before: { order: readonly number[]; replies: number }): void {
    const { random, habits } = this;
    if (opens) this.beginEpoch();
    this.left = opens ? random.integer(0, habits.followers) : Math.max(0, this.left - 1);
    if (this.types.size > 0 && random.chance(habits.mute)) this.muted ??= random.pick([...this.types]);
    const isCut = random.chance(this.left === 0 ? habits.cutLast : habits.cut);
    const rounds = this.spread(phase, opens, isCut, random.chance(habits.endsAtReply) ? before.replies : Infinity);
    if (rounds > 0 || random.chance(0.2)) this.stimuli.isRefused = false;
    // An election that fails, for example, does not begin an epoch.
    else if (opens && this.replies === before.replies && !isCut) [this.order, this.left] = [before.order, 0];
    if (!isCut && this.replies > before.replies) this.streak(phase.origin);
    this.playTimeouts(phase.origin, isCut, rounds);
    if (this.mayCrash && random.chance(habits.restart / (isCut ? 1 : 3)))
      this.interrupt(this.suspended.at(-1)?.messages === phase.messages ? phase : null);
  }

  /**
   * Lets a bare quorum serve many updates in a row. It may then have compacted its log, so that the other nodes need a
   * snapshot. These events do not count towards the limit of the walk.
   */
  private streak(origin: number): void {
    if (this.streakLeft === 0 || this.random.chance(0.5)) return;
    const { kernel } = this.schedule.run.system;
    const eventsLeft = this.eventsMax - kernel.events;
    let isServed = true;
    for (; this.streakLeft > 0 && isServed && this.stimuli.mayRequest; this.streakLeft--) {
      const { replies } = this;
      this.spread({ origin, messages: this.stimuli.update(origin) }, false, false, replies);
      this.eventsMax = kernel.events + eventsLeft;
      isServed = this.replies > replies;
    }
  }

  private playTimeouts(origin: number, wasCut: boolean, rounds: number): void {
    if (!wasCut && this.follows('retry')) this.retry(origin);
    if (rounds > 0 && this.follows('contest')) this.contest();
    if (this.follows('backlog')) this.releaseBacklog();
  }

  /** Draws nothing for a habit that the walk lacks. */
  private follows(habit: keyof Habits): boolean {
    return this.habits[habit] > 0 && this.random.chance(this.habits[habit]);
  }

  /**
   * Lets a node begin rounds that stay undecided, time out, and try again with the nodes that missed them. A timeout
   * often sends nothing, and only frees the node for the next request. Its own state may then differ from the quorum's,
   * which shows if it restarts and serves another request.
   */
  private retry(origin: number): void {
    const { random, stimuli } = this;
    const orRequest = (sent: WaitingMessage[] | null): Phase => {
      const isSilent = sent === null || !sent.some(({ to }) => this.order.includes(to));
      return { origin, messages: isSilent && stimuli.mayRequest ? stimuli.request([origin]) : (sent ?? []) };
    };
    let phase = orRequest(null);
    do {
      this.spread(phase, false, random.chance(0.5) ? { unheardRound: 0 } : true, Infinity);
      this.order = this.order.toReversed();
      phase = orRequest(stimuli.timer([origin], false));
    } while (random.chance(0.25));
    this.spread(phase, true, false, this.replies);
    if (this.mayCrash && random.chance(0.5)) this.spread(orRequest(stimuli.restart(origin)), true, false, this.replies);
  }

  /**
   * Lets two nodes begin the same round, as in a split vote. Nobody hears the first in time. The second completes that
   * round, and one of its supporters then receives the messages of both, perhaps after a restart.
   */
  private contest(): void {
    const { random, stimuli } = this;
    const [leader] = this.order;
    const round = random.pick([0, 1, 1]);
    const [loser, winner] = random.shuffled(this.order.slice(0, this.majority)) as [number, number];
    const others = this.order.filter((node) => node !== loser && node !== winner).toReversed();
    const begin = (origin: number, rival: number, cut: Cut): Phase => {
      // A leader has no reason to compete until it has restarted.
      const restarts = origin === leader && this.mayCrash && random.chance(0.7);
      const atStart = restarts ? stimuli.restart(origin) : [];
      const messages = stimuli.timer([origin], false) ?? (stimuli.mayRequest ? stimuli.request([origin]) : []);
      this.order = [origin, ...others, rival];
      const phase = { origin, messages: [...atStart, ...messages] };
      this.spread(phase, true, cut, Infinity);
      return phase;
    };
    const unheard = begin(loser, winner, { unheardRound: round });
    begin(winner, loser, random.chance(0.7) && { unheardRound: round + 1 });
    if (round === 0 && this.mayCrash && random.chance(0.5)) this.resumeAfterRestart(unheard);
    else this.releaseBacklog();
  }

  /**
   * Restarts a supporter of a contest's winner, and lets the loser continue with that node and those that have heard
   * neither. The two quorums overlap only in the restarted node, so both succeed if it has forgotten its vote.
   */
  private resumeAfterRestart(unheard: Phase): void {
    const [winner, supporter, ...others] = this.order as [number, number, ...number[]];
    this.stimuli.restart(supporter);
    this.order = [supporter, ...others.toReversed(), winner];
    this.spread(unheard, true, false, Infinity);
  }

  /**
   * Gives one node its held messages, usually after one of its timers has fired. For example, a follower suspects its
   * leader, then hears from that leader after all, and then gets the request of a candidate that has long lost.
   */
  private releaseBacklog(): void {
    const { random, stimuli, schedule, order } = this;
    const { sent } = schedule.run;
    const node = random.pick(random.chance(0.7) ? order.slice(1, this.majority) : order);
    if (random.chance(0.7)) stimuli.timer([node], false);
    const before = sent.length;
    for (const message of stimuli.backlogOf(node)) schedule.deliver(message);
    if (random.chance(0.5)) return;
    for (const answer of sent.slice(before)) if (answer.from === node) schedule.deliver(answer);
  }

  private get mayCrash(): boolean {
    return this.schedule.stage.allowed.families.includes('crash');
  }

  /**
   * Restarts a node that has just taken part in a phase. It recovers from the nodes that know least. Then a
   * phase that was cut short may continue.
   */
  private interrupt(unfinished: Phase | null): void {
    const { random, order } = this;
    do {
      const origin = random.chance(0.5) ? order[1]! : random.pick([order[0]!, random.pick(order)]);
      const messages = this.stimuli.restart(origin);
      this.order = random.chance(0.7) ? order.toReversed() : random.shuffled(order);
      this.spread({ origin, messages }, true, random.chance(0.15), Infinity);
    } while (random.chance(0.3));
    this.order = order;
    if (unfinished !== null && random.chance(0.8)) this.spread(unfinished, false, false, this.replies);
    // The restarted node may have forgotten the phase, so it counts among those that the epoch has avoided.
    if (random.chance(0.7)) this.order = [order[0]!, ...order.slice(2), order[1]!];
  }

  private get mayContinue(): boolean {
    const { timeLeft, stage, run } = this.schedule;
    return timeLeft > stage.gap && run.system.kernel.events < this.eventsMax;
  }

  private stimulate(opens: boolean): Phase | null {
    const { random, habits, stimuli, order, suspended } = this;
    const { allowed, isDatagram } = this.schedule.stage;
    const repaired = stimuli.repair();
    if (repaired !== null) return phaseOf(repaired);
    if (opens && !isDatagram && allowed.families.includes('partition') && random.chance(0.4))
      return phaseOf(stimuli.disconnect(random.chance(0.5) ? order[0]! : random.pick(order)));
    if (random.chance(habits.late)) {
      const index = suspended.findLastIndex(({ origin }) => origin !== order[0]);
      return index >= 0 && random.chance(0.6) ? suspended.splice(index, 1)[0]! : phaseOf(stimuli.straggler());
    }
    const among = opens ? random.shuffled(order.slice(1)) : order.slice(0, this.reachMax);
    const asks = stimuli.mayRequest && random.chance(opens ? habits.opensWithRequest : habits.request);
    const sent = asks ? null : stimuli.timer(among, !opens);
    return phaseOf(sent ?? (stimuli.mayRequest ? stimuli.request(among) : (stimuli.timer(order, false) ?? [])));
  }

  private beginEpoch(): void {
    const { random, habits, order } = this;
    this.order = random.chance(habits.opposite) ? order.toReversed() : random.shuffled(order);
    this.reachMax = random.chance(habits.everyone) ? order.length : this.majority;
    if (random.chance(habits.unmute)) this.muted = undefined;
  }

  /**
   * Delivers the messages of a phase, and the answers to them.
   * @param repliesMax the phase ends once the clients have had more replies than this
   * @returns the number of rounds that the origin has completed
   */
  private spread({ origin, messages }: Phase, opens: boolean, cut: Cut, repliesMax: number): number {
    const { random, habits, schedule } = this;
    const { run, stage } = schedule;
    // The origin may get answers that were meant for its earlier rounds, or for its earlier incarnations.
    if (random.chance(habits.stale)) messages.unshift(...this.stimuli.oldMessagesTo(origin, this.answerTypes));
    const duplicate = stage.isDatagram && stage.allowed.duplicates ? habits.duplicate : 0;
    const { lastRound, lastReach } = this.drawEnd(opens, cut);
    let [round, reach] = [0, 1];
    const arrives = ({ from, to, type }: WaitingMessage): boolean => {
      const rank = Math.max(this.order.indexOf(from), this.order.indexOf(to));
      if (rank >= reach || (round === lastRound && to === origin)) return false;
      return type !== this.muted || rank < habits.mutedFrom;
    };
    this.order = [origin, ...this.order.filter((node) => node !== origin)];
    while (messages.length > 0 && this.mayContinue && this.replies <= repliesMax) {
      const index = messages.findIndex(arrives);
      if (index < 0) {
        const reachMax = round === lastRound ? lastReach : opens && round === 0 ? this.order.length : this.reachMax;
        if (reach++ < reachMax) continue;
        break;
      }
      const [message, before] = [messages.splice(index, 1)[0]!, run.sent.length];
      schedule.deliver(message, random.chance(duplicate));
      const answers = run.sent.slice(before).filter(({ from }) => from === message.to);
      if (message.to === origin && answers.some(({ to }) => to !== message.from)) {
        [round, reach] = [round + 1, 1];
        this.beginRound(origin, messages, answers);
      }
      for (const { to, type } of answers) if (to === origin) this.answerTypes.add(type);
      messages.push(...answers);
    }
    if (round === lastRound && messages.length > 0) this.suspended.push({ origin, messages });
    return round;
  }

  /** The last round of a phase reaches only some nodes, including its origin, and their answers stay in flight. */
  private drawEnd(opens: boolean, cut: Cut): { lastRound: number; lastReach: number } {
    if (typeof cut === 'object') return { lastRound: cut.unheardRound, lastReach: 1 };
    const { random } = this;
    const lastRound = cut ? random.pick(opens ? [0, 1, 1, 2, 3] : [0, 0, 0, 1]) : ROUNDS_MAX;
    const lastReach = random.pick([1, Math.max(2, this.majority - 1), random.integer(2, this.order.length)]);
    return { lastRound, lastReach };
  }

  /** Notes the messages that begin a round. The round may drop those of the last one, and prefer the other nodes. */
  private beginRound(origin: number, inFlight: WaitingMessage[], sent: readonly WaitingMessage[]): void {
    for (const { type } of sent) this.types.add(type);
    if (!this.random.chance(this.habits.drift)) return;
    inFlight.length = 0;
    this.order = [origin, ...this.order.slice(1).reverse()];
  }
}

function phaseOf(messages: WaitingMessage[]): Phase | null {
  return messages.length === 0 ? null : { origin: messages[0]!.from, messages };
}
