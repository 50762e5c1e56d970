import { append, getOrInsert } from '../../../../base/maps.js';
import { partitionPoint } from '../../../../checkers/partition-point.js';
import type { Micros, TraceEvent } from '../../../../engine/index.js';
import { REQUEST_PREFIX, type AnyHandler } from '../../../../engine/protocol/runtime.js';
import { changesBetween } from '../../../../engine/trace/changes.js';
import { CallCauses } from './call-causes.js';
import { ABSENT, behaviourFact, effectFact, writeFact, type Fact } from './fact.js';
import { fingerprint, watchCall, type Call, type Execution, type RunFacts } from './watched-call.js';
import type { RecordedStep } from './recorded-steps.js';
import { overlaps, type Path } from './state-reads.js';
import type { StepHistory, Write } from './step-history.js';
import { identityOf } from '../../../../engine/layout/twin-names.js';

/** A message that had been sent but had not arrived, and whose arrival would have changed a fact. */
export interface MissedMessage {
  readonly send: TraceEvent;
  /**
   * The locations that the message would have changed at its receiver, had it arrived at `time`. At its usual time, it may
   * have had another effect: a heartbeat changes the members only once its sender has been removed.
   */
  readonly effect?: { readonly paths: readonly Path[]; readonly time: Micros };
}

/** A cause with its relevance, from 0 to 1. */
export type Lead = { readonly weight: number } & ({ readonly fact: Fact } | { readonly missed: MissedMessage });

/** The relevance of each kind of cause. The values were chosen by testing on the catalogue's planted bugs. */
const WEIGHT = {
  /** The step that sent the message, or requested the sync, that a step handles. */
  message: 0.9,
  /** A write without which the fact would have another value. */
  value: 0.85,
  /** The write of a value that a crash lost. */
  lostWrite: 0.8,
  /** A write without which the fact would not have happened. */
  control: 0.7,
  /** The write of a value that another kind of step has replaced. */
  replaced: 0.7,
  /** A message that was lost or is late, and the step that sent it. */
  lost: 0.7,
  sender: 0.7,
  /** The step that made a call, and chose the context with which its result is handled. */
  context: 0.6,
  /** The step that set a timer. */
  timer: 0.5,
  declined: 0.5,
  /** A message that was on its way at normal speed. */
  inFlight: 0.3,
  restart: 0.3,
  /** A write that was read, but whose undoing alone changes nothing. */
  read: 0.15,
  /** The previous firing of a periodic timer. */
  periodic: 0.15,
} as const;

/** The numbers of recent deliveries and of missing messages that are examined for one fact. */
const DECLINED_SEARCH_MAX = 20;
const UNDELIVERED_MAX = 24;

/**
 * Finds the direct causes of facts. Reading a value does not prove that the value mattered, so each step is executed
 * again with one earlier write undone, or with one missing message delivered, to see whether the fact changes.
 */
export class Dependencies {
  private readonly executions = new Map<string, Execution>();
  /** A second search, from further symptoms, meets most facts again. */
  private readonly causes = new Map<Fact, Lead[]>();
  /** The messages to each node, with the events of their first deliveries. */
  private readonly sends = new Map<string, { readonly send: TraceEvent; readonly arrival: number }[]>();
  private readonly starts: readonly RecordedStep[];
  private readonly callCauses: CallCauses;

  constructor(
    private readonly history: StepHistory,
    private readonly facts: RunFacts,
  ) {
    this.callCauses = new CallCauses(history, (step, variant, args) =>
      this.execute(step, variant, () => ({ ...step, args })),
    );
    for (const send of history.trace.events(['send']))
      if (facts.nodes.includes(send.node!))
        append(this.sends, send.peer!, { send, arrival: history.caused(send.id, 'deliver')[0]?.id ?? Infinity });
    this.starts = history.steps.filter(({ event }) => event.kind === 'start');
  }

  of(lead: Lead): Lead[] {
    if ('missed' in lead) {
      const { send } = lead.missed;
      const sender = this.history.causeOf(this.history.calls.of(send.id)?.attempts[0] ?? send);
      return sender === undefined ? [] : [{ fact: effectOfSend(sender, send), weight: WEIGHT.sender }];
    }
    return getOrInsert(this.causes, lead.fact, () => this.causesOf(lead.fact));
  }

  private causesOf(fact: Fact): Lead[] {
    const actual = this.actual(fact.step);
    const observed = fact.observe(actual);
    return [
      ...this.trigger(fact),
      ...this.writes(fact, actual, observed),
      ...this.missed(fact, actual, observed),
      ...this.replaced(fact),
      ...this.declined(fact),
      ...this.restart(fact),
    ];
  }

  private actual(step: RecordedStep): Execution {
    return this.execute(step, 'actual', () => step);
  }

  /**
   * Returns the last step that looked at a written value and left it alone, although its handler sometimes changes the
   * field. For example, a replica that wrongly rejects a newer version writes nothing, but is why the old one is read.
   */
  private declined({ step, paths = [], readAt = 0 }: Fact): Lead[] {
    const { history } = this;
    const steps = history.stepsOf(step.node.id);
    const [from, to] = [step.event.id + 1, readAt].map((id) => partitionPoint(steps, ({ event }) => event.id < id));
    const between = steps.slice(from, to).filter(({ event }) => event.kind === 'deliver');
    const found = between
      .slice(-DECLINED_SEARCH_MAX)
      .findLast((later) =>
        paths.some(
          (path) =>
            history.canChange(later.title, path) &&
            !history.changedBy(later).some((own) => own[1] === path[1]) &&
            this.actual(later).reads.covers(path),
        ),
      );
    return found === undefined ? [] : [{ fact: behaviourFact(found), weight: WEIGHT.declined }];
  }

  /** Returns the write that a step has overwritten, perhaps without reading it. */
  private replaced({ step, paths = [] }: Fact): Lead[] {
    const { history } = this;
    const covers = (path: Path): boolean => paths.some((written) => overlaps(written, path));
    const [write] = paths.length === 0 ? [] : history.lastWrites(step.node.id, step.event.id, { covers });
    if (write === undefined || write.step.event.kind === 'start') return [];
    const isRepetition = history.behaviourOf(write.step) === history.behaviourOf(step);
    return isRepetition ? [] : [{ fact: writeFact(write, step.event.id), weight: WEIGHT.replaced }];
  }

  /** Returns the node's latest restart, which may have forgotten something without changing any value that was read. */
  private restart({ step }: Fact): Lead[] {
    const start = this.starts.findLast(({ node, event }) => node.id === step.node.id && event.id < step.event.id);
    return start === undefined || start.event.why === 'first'
      ? []
      : [{ fact: behaviourFact(start), weight: WEIGHT.restart }];
  }

  private execute(step: RecordedStep, variant: string, call: () => Call): Execution {
    const key = `${step.event.id} ${variant}`;
    if (!this.executions.has(key)) this.executions.set(key, watchCall(call(), this.facts));
    return this.executions.get(key)!;
  }

  /** Returns the send, timer or sync that started the step. */
  private trigger(fact: Fact): Lead[] {
    const { event, title } = fact.step;
    const ofCall = this.callTrigger(fact);
    if (ofCall !== null) return ofCall;
    const cause = this.history.causeOf(event);
    if (cause === undefined || event.kind === 'start' || event.kind === 'connection') return [];
    if (event.kind === 'deliver') return [{ fact: this.sendFact(cause, fact), weight: WEIGHT.message }];
    if (event.kind === 'sync') return [{ fact: effectFact(cause, 'sync'), weight: WEIGHT.message }];
    const weight = cause.title === title || cause.event.kind === 'start' ? WEIGHT.periodic : WEIGHT.timer;
    return [{ fact: effectFact(cause, 'timer', event.name), weight }];
  }

  /** Returns the causes of a step that handles another part's call, or a call's result. Null for other steps. */
  private callTrigger(fact: Fact): Lead[] | null {
    const { history, callCauses } = this;
    const { event, title } = fact.step;
    const lead = (cause: Fact | undefined, weight: number): Lead[] =>
      cause === undefined ? [] : [{ fact: cause, weight }];
    const received = title.startsWith('onRequest.') ? history.calls.of(event.cause) : undefined;
    if (received !== undefined) return lead(callCauses.request(fact, received), WEIGHT.message);
    const ended = history.calls.endedAt(event.id);
    if (ended === undefined) return null;
    const context = lead(callCauses.context(fact, ended), WEIGHT.context);
    if (event.kind === 'deliver') return [...lead(callCauses.result(fact), WEIGHT.message), ...context];
    return [...context, ...this.unanswered(ended.attempts.at(-1)!)];
  }

  /** Explains a timeout: the request did not arrive, its reply did not, or the step that received it sent none. */
  private unanswered(request: TraceEvent): Lead[] {
    const { history } = this;
    const { ref } = request.body as { readonly ref: string };
    const reply = this.sends
      .get(request.node!)
      ?.find(({ send }) => (send.body as { readonly ref?: string }).ref === ref)?.send;
    const receiver = history.stepAt(history.caused(request.id, 'deliver')[0]?.id ?? 0);
    return reply === undefined && receiver !== undefined
      ? [{ fact: behaviourFact(receiver), weight: WEIGHT.lost }]
      : [{ missed: { send: reply ?? request }, weight: WEIGHT.lost }];
  }

  /** The fact that `sender` sent a message. Only differences that change the receiver's fact count. */
  private sendFact(sender: RecordedStep, received: Fact): Fact {
    const { step } = received;
    const sent = effectFact(sender, 'send', step.event.name, identityOf(step.node.id));
    const same = this.history
      .caused(sender.event.id, 'send')
      .filter(({ name, peer }) => name === step.event.name && peer === step.node.id);
    const position = same.findIndex(({ id }) => id === step.event.cause);
    const observe = ({ effects }: Execution): string => {
      const message = effects.filter(sent.selects!)[position]?.body;
      if (message === undefined) return ABSENT;
      return received.observe(
        this.execute(step, fingerprint(message), () => ({ ...step, args: [message, step.args[1]] })),
      );
    };
    return { ...sent, key: `${sent.key} ${received.key}`, observe };
  }

  private writes(fact: Fact, actual: Execution, observed: string): Lead[] {
    const { step, paths = [] } = fact;
    const { history } = this;
    if (step.event.kind === 'start') {
      // The value that a crash lost was written by an earlier step, which the restart itself never reads.
      const lost = history.lastWrites(step.node.id, step.event.id, {
        covers: (path) => paths.some((own) => overlaps(own, path)),
      });
      const read = history.lastWrites(step.node.id, step.event.id, {
        covers: (path) => path[0] === 'durable' && actual.reads.covers(path),
      });
      return [
        ...lost.slice(0, 2).map((write) => ({ fact: writeFact(write, step.event.id), weight: WEIGHT.lostWrite })),
        ...read.map((write) => this.lead(fact, write, actual, observed)),
      ];
    }
    return history
      .lastWrites(step.node.id, step.event.id, actual.reads)
      .map((write) => this.lead(fact, write, actual, observed));
  }

  private lead(fact: Fact, write: Write, actual: Execution, observed: string): Lead {
    const { step } = fact;
    const written = writeFact(write, step.event.id);
    const undone = this.execute(step, `without ${write.step.event.id} ${written.key}`, () => ({
      ...step,
      before: this.history.without(step.before, write),
    }));
    const instead = threw(undone) && !threw(actual) ? observed : fact.observe(undone);
    const isGone =
      instead === ABSENT || (fact.paths !== undefined && instead === fact.observe({ ...undone, state: undone.before }));
    return { fact: written, weight: instead === observed ? WEIGHT.read : isGone ? WEIGHT.control : WEIGHT.value };
  }

  private missed(fact: Fact, actual: Execution, observed: string): Lead[] {
    const { step } = fact;
    if (step.event.kind === 'start') return [];
    return this.undelivered(step).flatMap((send): Lead[] => {
      const handler = handlerOf(step, send.name!);
      if (handler === undefined) return [];
      const arrival = this.execute(step, `arrival ${send.id}`, () => ({
        ...step,
        handler,
        args: [send.body, send.node],
      }));
      if (threw(arrival)) return [];
      const paths = changesBetween(step.before, arrival.state)
        .map(({ path }) => path)
        .filter((path) => actual.reads.covers(path));
      const resetsTimer =
        step.event.kind === 'timer' &&
        arrival.effects.some(({ kind, name }) => kind === 'timer' && name === step.event.name);
      const after = (): Execution => this.execute(step, `after ${send.id}`, () => ({ ...step, before: arrival.state }));
      if (!resetsTimer && (paths.length === 0 || fact.observe(after()) === observed)) return [];
      const isFault =
        this.history.caused(send.id, 'drop').length > 0 || this.history.isLate(send.name!, step.event.time - send.time);
      return [
        { missed: { send, effect: { paths, time: step.event.time } }, weight: isFault ? WEIGHT.lost : WEIGHT.inFlight },
      ];
    });
  }

  /** Returns the first and the last message of each sender and type among those that the step's node has missed. */
  private undelivered({ node, event }: RecordedStep): TraceEvent[] {
    const kinds = new Map<string, TraceEvent[]>();
    for (const { send, arrival } of this.sends.get(node.id) ?? []) {
      if (arrival <= event.id) continue;
      if (send.id > event.id) break;
      append(kinds, `${send.node} ${send.name}`, send);
    }
    const selected = [...kinds.values()].flatMap((sends) => [...new Set([sends[0]!, sends.at(-1)!])]);
    return selected.sort((a, b) => a.id - b.id).slice(-UNDELIVERED_MAX);
  }
}

function handlerOf({ protocol }: RecordedStep, type: string): AnyHandler | undefined {
  const isRequest = type.startsWith(REQUEST_PREFIX);
  const handlers = (isRequest ? protocol.onRequest : protocol.onMessage) as Record<string, AnyHandler | undefined>;
  return handlers[isRequest ? type.slice(REQUEST_PREFIX.length) : type];
}

/** Returns the fact that a step requested this send, which may be a message, a call or a reply. */
export function effectOfSend(sender: RecordedStep, { name = '', peer, body }: TraceEvent): Fact {
  if (name.startsWith(REQUEST_PREFIX)) return effectFact(sender, 'call', name);
  if (name.startsWith('reply:')) return effectFact(sender, 'reply', name, (body as { readonly ref: string }).ref);
  return effectFact(sender, 'send', name, identityOf(peer!));
}

function threw({ effects }: Execution): boolean {
  return effects.some(({ kind }) => kind === 'throw');
}
