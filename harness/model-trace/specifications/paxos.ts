import { z } from 'zod';
import type { NodeView, Plain } from '../../../engine/index.js';
import type { Ballot } from '../../../protocols/parts/ballot.js';
import type { Paxos } from '../../../protocols/paxos/protocol.js';
import type { MessageInFlight, StillRun } from '../../script/scripted-run.js';
import { valueText } from '../../script/value-text.js';
import { setOf, textOf, type PerServer } from './model-shapes.js';
import type { Compared, Move, Specification, SpecificationTrace, Translation } from './specification.js';

type Message =
  | { readonly type: '1a'; readonly bal: number }
  | { readonly type: '1b'; readonly bal: number; readonly acc: string; readonly mbal: number; readonly mval: string }
  | { readonly type: '2a'; readonly bal: number; readonly val: string }
  | { readonly type: '2b'; readonly bal: number; readonly acc: string };

type Promise1b = Extract<Message, { type: '1b' }>;

interface State {
  readonly maxBal: PerServer<number>;
  readonly maxVBal: PerServer<number>;
  readonly maxVal: PerServer<string>;
  readonly msgs: readonly Message[];
}

/** A step Phase2a, with the promises that justify its value. */
interface Proposal {
  readonly index: number;
  readonly val: string;
  readonly promises: readonly Promise1b[];
  /** True if the promises report no vote for the value, so that it must be the proposer's own. */
  readonly isOwn: boolean;
}

const NO_BALLOT = -1;

const LIMITS = {
  proposers: ['Each node leads one ballot at a time, and here every node still has to propose in a lower ballot.'],
  value: ['A node keeps the first value that it was asked to propose, and every free node has another one.'],
  quorum: ['Quorums are majorities.'],
};

/** Lamport's Paxos.tla. */
export const paxosSpecification: Specification<State> = {
  name: 'paxos',
  title: "Lamport's Paxos.tla",
  actions: ['Phase1a', 'Phase1b', 'Phase2a', 'Phase2b'],
  servers: 'maxBal',
  state(shapes) {
    const bal = z.int();
    const value = z.unknown().transform(textOf);
    const message = z.discriminatedUnion('type', [
      z.object({ type: z.literal('1a'), bal }),
      z.object({ type: z.literal('1b'), bal, acc: shapes.server, mbal: bal, mval: value }),
      z.object({ type: z.literal('2a'), bal, val: value }),
      z.object({ type: z.literal('2b'), bal, acc: shapes.server }),
    ]);
    const ballots = shapes.perServer(bal);
    return z.object({ maxBal: ballots, maxVBal: ballots, maxVal: shapes.perServer(value), msgs: setOf(message) });
  },
  settings: ({ servers }) => ({ protocol: 'paxos', nodes: servers }),
  translate: (trace, run) => new PaxosTranslation(trace, run),
};

/**
 * The model has no proposers, and starts ballots in any order. A node's ballot numbers only rise, so the ballots start
 * in ascending order and as early as possible. Their messages stay in flight until the model uses them.
 */
class PaxosTranslation implements Translation {
  readonly partial = { "the protocol's learners": 'the model has none, so no Phase2b is delivered' };
  /** The message that each step sends. A step that repeats an earlier one has none. */
  private readonly sent: readonly (Message | undefined)[];
  /** The ballots that an acceptor or a proposal uses, in ascending order. The first has the number 1 in the protocol. */
  private readonly ballots: readonly number[];
  private readonly majority: number;
  private readonly proposals = new Map<number, Proposal>();
  /** The node that leads each ballot that has started. */
  private readonly leaders = new Map<number, string>();

  constructor(
    private readonly trace: SpecificationTrace<State>,
    private readonly run: StillRun,
  ) {
    const { states, servers } = trace;
    this.majority = Math.floor(servers.length / 2) + 1;
    this.sent = states.map(({ msgs }, index) => {
      const earlier = new Set(states[index - 1]?.msgs.map(valueText));
      return msgs.find((message) => !earlier.has(valueText(message)));
    });
    const used = this.sent.flatMap((message) => (message === undefined || message.type === '1a' ? [] : [message.bal]));
    this.ballots = [...new Set(used)].sort((a, b) => a - b);
    for (const [index, message] of this.sent.entries()) {
      if (message?.type !== '2a' || this.proposals.has(message.bal)) continue;
      const promises = states[index]!.msgs.filter((m): m is Promise1b => m.type === '1b' && m.bal === message.bal);
      const { val } = message;
      this.proposals.set(message.bal, { index, val, ...quorumFor(val, promises, this.majority) });
    }
  }

  move(index: number): Move {
    if (index === 0) return { action: 'Init', lines: this.start() };
    const message = this.sent[index];
    if (message === undefined) return { action: null };
    const { bal } = message;
    if (message.type === '1a') return { action: `Phase1a(${bal})` };
    const leader = this.leaders.get(bal);
    if (leader === undefined)
      return {
        action: `Phase${message.type} in ballot ${bal}`,
        compared: () => [{ variable: 'msgs', of: `ballot ${bal}`, model: 'begun', ours: 'not begun' }],
        limit: () => LIMITS.proposers,
      };
    if (message.type === '2a') return this.propose(index, bal, message.val, leader);
    const { acc } = message;
    if (message.type === '2b') return { action: `Phase2b(${acc})`, lines: this.delivery(leader, acc, 'Phase2a', bal) };
    return {
      action: `Phase1b(${acc})`,
      lines: this.delivery(leader, acc, 'Phase1a', bal),
      compared: () => [this.comparedPromise(message, leader)],
    };
  }

  *compared(index: number): Iterable<Compared> {
    const { maxBal, maxVBal, maxVal } = this.trace.states[index]!;
    for (const of of this.trace.servers) {
      const { acceptor } = this.node(of).durable;
      yield { variable: 'maxBal', of, model: maxBal[of], ours: this.inModel(acceptor.maxBal) };
      yield { variable: 'maxVBal', of, model: maxVBal[of], ours: this.inModel(acceptor.maxVBal) };
      yield { variable: 'maxVal', of, model: maxVBal[of] === NO_BALLOT ? null : maxVal[of], ours: acceptor.maxVal };
    }
  }

  private *start(): Iterable<string> {
    yield 'hold';
    yield* this.beginBallots(0);
  }

  /** Begins the next ballots at the nodes that have no Phase2a left to send after this step. */
  private *beginBallots(index: number): Iterable<string> {
    for (const bal of this.ballots.slice(this.leaders.size)) {
      const busy = [...this.leaders].filter(([led]) => (this.proposals.get(led)?.index ?? 0) > index);
      const free = this.trace.servers.filter((node) => !busy.some(([, leader]) => leader === node));
      const value = this.ownValueFrom(bal);
      const proposing = (wanted: Plain): string | undefined =>
        free.find((node) => this.node(node).volatile.proposal === wanted);
      const leader = proposing(value) ?? proposing(null) ?? free[0];
      if (leader === undefined) return;
      this.leaders.set(bal, leader);
      if (this.node(leader).volatile.proposal === null) yield `ask ${leader} propose value: ${valueText(value)}`;
      const number = this.ballots.indexOf(bal) + 1;
      const retries = number - (this.node(leader).volatile.ballot?.number ?? 0);
      // One retry can skip several numbers, if the node has promised a higher ballot than its own.
      for (let retry = 0; retry < retries && this.node(leader).volatile.ballot?.number !== number; retry++)
        yield `tick ${leader} until retry`;
    }
  }

  /**
   * Returns the next value that a proposer must bring itself. If there is none, the proposer gets a value that is not in
   * the model, so that the trace matches only if the proposer adopts the reported vote.
   */
  private ownValueFrom(bal: number): string {
    const later = this.ballots.filter((other) => other >= bal).map((other) => this.proposals.get(other));
    return later.find((proposal) => proposal?.isOwn === true)?.val ?? 'its own value';
  }

  private propose(index: number, bal: number, val: string, leader: string): Move {
    const { promises, isOwn } = this.proposals.get(bal)!;
    const proposed = (): Plain =>
      (this.inFlight(leader, leader, 'Phase2a', bal)?.body as { val: Plain } | undefined)?.val;
    const isFirst = this.proposals.get(bal)!.index === index;
    return {
      action: `Phase2a(${bal}, ${val})`,
      lines: isFirst ? this.beginPhase2(index, bal, leader) : [],
      compared: () => [{ variable: 'msgs', of: `Phase2a in ballot ${bal}`, model: val, ours: proposed() }],
      limit: () => {
        if (promises.length < this.majority) return LIMITS.quorum;
        const reportsVote = promises.some(({ mbal }) => mbal !== NO_BALLOT);
        return isFirst && isOwn && !reportsVote && this.node(leader).volatile.proposal !== val
          ? LIMITS.value
          : undefined;
      },
    };
  }

  private *beginPhase2(index: number, bal: number, leader: string): Iterable<string> {
    for (const { acc } of this.proposals.get(bal)!.promises) yield* this.delivery(acc, leader, 'Phase1b', bal);
    yield* this.beginBallots(index);
  }

  private comparedPromise({ acc, bal, mbal, mval }: Promise1b, leader: string): Compared {
    const body = this.inFlight(acc, leader, 'Phase1b', bal)?.body as Paxos['messages']['Phase1b'] | undefined;
    return {
      variable: 'msgs',
      of: `Phase1b from ${acc}`,
      model: { mbal, mval: mbal === NO_BALLOT ? null : mval },
      ours: body && { mbal: this.inModel(body.maxVBal), mval: body.maxVal },
    };
  }

  private delivery(from: string, to: string, type: string, bal: number): string[] {
    const message = this.inFlight(from, to, type, bal);
    return message === undefined ? [] : [`deliver ${message.name}`];
  }

  private inFlight(from: string, to: string, type: string, bal: number): MessageInFlight | undefined {
    return this.run
      .messages({ from, to, type })
      .find(({ body }) => this.inModel((body as unknown as { bal: Ballot }).bal) === bal);
  }

  private inModel(ballot: Ballot | null): number | undefined {
    return ballot === null ? NO_BALLOT : this.ballots[ballot.number - 1];
  }

  private node(name: string): NodeView<Paxos> {
    return this.run.simulation.node(name) as unknown as NodeView<Paxos>;
  }
}

/** Chooses a majority of promises that justifies a value, preferably one in which the highest vote is for that value. */
function quorumFor(val: string, promises: readonly Promise1b[], size: number): Pick<Proposal, 'promises' | 'isOwn'> {
  const ascending = promises.toSorted((a, b) => a.mbal - b.mbal);
  const highest = ascending.findLastIndex(({ mbal, mval }) => mbal !== NO_BALLOT && mval === val);
  if (highest + 1 < size) return { promises: ascending.slice(0, size), isOwn: true };
  return { promises: ascending.slice(highest + 1 - size, highest + 1), isOwn: false };
}
