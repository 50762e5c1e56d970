import { UsageError } from '../../base/errors.js';
import { familyOf } from '../faults/fault.js';
import type { System } from '../system.js';
import { formatDuration, type Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import type { HandAction, Intervention } from './intervention.js';
import { nodeIndex } from './inspection.js';
import { isStale, messagesInFlight, type MessageInFlight } from './messages-in-flight.js';
import { unfreeze } from './unfreeze.js';
import { falsify } from '../byzantine/falsify.js';
import { checkMayBeByzantine } from '../byzantine/twins.js';
import { formatValue } from '../content/format-plain.js';
import type { Plain } from '../protocol/shape.js';
import { digestOf } from '../content/signatures.js';
import type { RunningTimer } from '../nodes/node-timers.js';
import { checkTime } from '../time-check.js';
import { LOST_BY_INTERVENTION } from '../trace/record.js';

/**
 * The maximum number of timers that one tick may fire. It prevents an endless loop if a timer restarts itself with no
 * delay.
 */
const TIMERS_MAX = 10_000;
/** The maximum number of waits that `expire` skips. A periodic timer may never do more than set itself again. */
const SKIPPED_WAITS_MAX = 32;
/** Matches a message name, such as `n2>n4 Vote#1`. */
const MESSAGE_NAME = /^\S+>\S+ .+#\d+$/;

/** Applies manual actions to a run that is paused between two events. */
export class ManualActions {
  constructor(private readonly system: System) {}

  /**
   * Applies one action.
   * @returns null on success, or the reason why the action had no effect (for example, because an edited run has
   *   diverged and no longer sends the message)
   * @throws UsageError if the action is impossible in any run of this configuration
   */
  act(intervention: Intervention): string | null {
    const { kernel, clients, faults } = this.system;
    const action: HandAction = intervention;
    switch (action.do) {
      case 'request':
        clients.askNow(action);
        return null;
      case 'retry':
      case 'give-up':
        return clients.stopWaiting(action) ? null : `${action.client} has no open request`;
      case 'advance':
        this.advance(action.node, action.by);
        return null;
      case 'reseed':
        kernel.choices.fork(action.seed);
        // Invalidate the network's cache of random generators, which still refers to the old seed.
        kernel.network.links.changed();
        return null;
      case 'tick':
        this.tick(action.node, action.by);
        return null;
      case 'timeout':
      case 'expire':
        return this.timeout(action);
      case 'end-script':
        faults.endScript();
        clients.endScript();
        return null;
      case 'unfreeze':
        return this.unfreeze(action.latency);
      case 'hold':
        this.hold(this.laterTime('hold events', action.until), action.sender);
        return null;
      case 'release':
        return this.release(action.node, action.peer);
      case 'deliver':
        return this.withMessage(action.message, (message) => this.deliver(message));
      case 'lose':
        return this.withMessage(action.message, (message) => this.lose(message));
      case 'sever':
        return this.withMessage(action.message, (message) => this.sever(message));
      case 'double':
        return this.withMessage(action.message, (message) => this.double(message));
      case 'lie':
        return this.withMessage(action.message, (message) => this.lie(message, action.set));
      case 'delay':
        return this.withMessage(action.message, (message) => this.delay(message, action.until));
      default:
    }
    if (familyOf(action) === 'disk' && kernel.config.disk === undefined)
      throw new UsageError(
        'no-disk',
        'cannot inject a disk fault, because this run does not simulate disks',
        'add `disk` to the configuration',
      );
    const { afterEvent, afterTime, ...fault } = intervention;
    const position = afterEvent === undefined ? `at ${afterTime}` : `after ${afterEvent}`;
    return faults.injectManually(fault as typeof action, `by hand ${position}`);
  }

  private advance(name: string, by: Micros): void {
    const { kernel } = this.system;
    const node = nodeIndex(kernel, name);
    this.recordClockChange('advance', node, by);
    kernel.clocks.advance(node, by);
  }

  private recordClockChange(action: 'tick' | 'advance', node: number, by: Micros): void {
    const { kernel, faults } = this.system;
    checkTime(by, 'tick', action);
    const name = kernel.endpointName(node);
    faults.recordManualAction(action, `the clock of ${name} goes on by ${formatDuration(by)}`, [node]);
  }

  private tick(name: string, by: Micros): void {
    const { kernel, timers, dispatcher } = this.system;
    const { clocks, recorder, now } = kernel;
    const node = nodeIndex(kernel, name);
    if (!clocks.areManual)
      throw new UsageError(
        'tick',
        'cannot tick, because the clocks of this run advance automatically',
        'add `clocks: { byHand: true }` to the configuration',
      );
    this.recordClockChange('tick', node, by);
    const end = clocks.monotonic(node, now) + by;
    for (let fired = 0; !recorder.stopping; fired++) {
      const timer = timers.takeNext(node, end);
      if (timer === NONE) break;
      if (fired === TIMERS_MAX)
        throw new UsageError(
          'tick',
          `the timers of ${name} keep firing without end during a tick of ${formatDuration(by)}`,
        );
      dispatcher.dispatch(timer);
    }
    clocks.advance(node, end - clocks.monotonic(node, now));
  }

  private timeout(action: Extract<HandAction, { readonly do: 'timeout' | 'expire' }>): string | null {
    const { node: name, timer, key } = action;
    const { kernel, timers, dispatcher, faults } = this.system;
    const node = nodeIndex(kernel, name);
    if (!kernel.nodes.isUp(node)) return `${name} is not running, so it has no timers`;
    if (kernel.nodes.isPaused(node)) return `${name} is paused, so its timers cannot fire`;
    const running = timers.runningOn(node);
    const matching = running.filter((one) => (timer ?? one.name) === one.name && (key ?? one.key) === one.key);
    // A name without a key means the timer that has no key, if one is running.
    const chosen = matching.find((one) => one.name === timer && one.key === key) ?? matching[0];
    if (chosen === undefined) {
      if (running.length === 0) return `${name} has no running timer`;
      const names = running.slice(0, 6).map((one) => timerLabel(one.name, one.key));
      return `${name} has no running timer ${timerLabel(timer, key)} (running: ${names.join(', ')})`;
    }
    if (action.do === 'expire') {
      faults.recordManualAction('expire', `${name} times out early`, [node]);
      this.expire(node, chosen);
      return null;
    }
    faults.recordManualAction('timeout', `the timer ${timerLabel(chosen.name, chosen.key)} of ${name} fires`, [node]);
    dispatcher.dispatch(timers.takeNow(node, chosen));
    return null;
  }

  private expire(node: number, timer: Pick<RunningTimer, 'name' | 'key'>): void {
    const { kernel, timers, dispatcher } = this.system;
    const role = kernel.nodes.role(node);
    for (let skipped = 0; ; skipped++) {
      const timerEvent = kernel.events + 1;
      dispatcher.dispatch(timers.takeNow(node, timer));
      const newRole = kernel.nodes.role(node);
      // Each message, mark and violation is a further event.
      const hasActed = kernel.events !== timerEvent || newRole?.name !== role?.name || newRole?.term !== role?.term;
      const again = timers.runningOn(node).find(({ name, key }) => name === timer.name && key === timer.key);
      if (hasActed || again === undefined || skipped === SKIPPED_WAITS_MAX) return;
      kernel.clocks.advance(node, again.left);
      // A wall clock that is ahead would be a second fault, because it changes the timestamps of later writes.
      kernel.clocks.jump(node, -again.left);
    }
  }

  private unfreeze(latency: Micros): string | null {
    if (!this.system.kernel.clocks.areManual) return 'the clocks already run by themselves';
    checkTime(latency, 'delay', 'unfreeze');
    unfreeze(this.system, latency);
    return null;
  }

  private hold(until: Micros, sender: string | undefined): void {
    const { kernel } = this.system;
    if (sender === undefined) kernel.held.until = until;
    else kernel.held.holdOwnMessages(nodeIndex(kernel, sender), until);
  }

  private release(name: string, peer: string | undefined): string | null {
    const { kernel, dispatcher, faults } = this.system;
    const node = nodeIndex(kernel, name);
    const what = peer === undefined ? 'sync' : `notice about ${peer}`;
    const entry = kernel.held.takeFirst(node, peer === undefined ? NONE : nodeIndex(kernel, peer));
    if (entry === undefined) return `${name} has no held ${what}`;
    faults.recordManualAction('release', `the held ${what} of ${name} is released`, [node]);
    dispatcher.dispatch(entry);
    return null;
  }

  private laterTime(action: string, until: Micros): Micros {
    const { now } = this.system.kernel;
    if (Number.isSafeInteger(until) && until >= now) return until;
    const expected = `expected a whole number of microseconds, no earlier than ${formatDuration(now)}`;
    throw new UsageError('delay', `cannot ${action} until ${until} µs: ${expected}`);
  }

  private withMessage(name: string, act: (message: MessageInFlight) => string | null): string | null {
    if (!MESSAGE_NAME.test(name))
      throw new UsageError(
        'message-name',
        `invalid message name ${JSON.stringify(name)}`,
        'expected a name such as n2>n4 Vote#1',
      );
    const all = messagesInFlight(this.system);
    const message = all.find((one) => one.name === name);
    if (message !== undefined) return act(message);
    const names = all.slice(0, 6).map((one) => one.name);
    const others = names.length === 0 ? 'no messages are in flight' : `in flight: ${names.join(', ')}`;
    return `cannot find the message ${name} (${others})`;
  }

  private deliver(message: MessageInFlight): string | null {
    const first = this.firstOnConnection(message);
    if (first !== null && first.name !== message.name)
      return `${message.link} delivers in order, and ${first.name} must arrive first`;
    if (message.entry === null) return heldByFaultReason(message);
    this.record('deliver', message, 'is delivered');
    this.system.dispatcher.dispatch(this.system.kernel.pending.detach(message.entry));
    return null;
  }

  private lose(message: MessageInFlight): string | null {
    if (this.firstOnConnection(message) !== null)
      return `${message.link} is a connection and cannot lose a single message; partition the link instead`;
    if (message.entry === null) return heldByFaultReason(message);
    this.record('lose', message, 'is lost');
    this.system.receiver.drop(this.system.kernel.pending.detach(message.entry), LOST_BY_INTERVENTION);
    return null;
  }

  private sever(message: MessageInFlight): string | null {
    const { kernel, receiver } = this.system;
    const { links } = kernel.network;
    const { connection } = links.link(message.from, message.to);
    if (connection === null) return `${message.link} is not a connection; use lose instead`;
    if (message.entry === null) return heldByFaultReason(message);
    if (!connection.open || isStale(this.system, message))
      return `the connection of ${message.name} has already broken`;
    this.record('sever', message, 'is lost with its connection');
    receiver.drop(kernel.pending.detach(message.entry), LOST_BY_INTERVENTION);
    links.connections.giveUp(connection);
    return null;
  }

  private double(message: MessageInFlight): string | null {
    if (this.firstOnConnection(message) !== null)
      return `${message.link} is a connection and cannot duplicate a message`;
    if (message.entry === null || message.time === null) return heldByFaultReason(message);
    this.record('double', message, 'is doubled');
    this.system.sender.double(message.entry, message.time);
    return null;
  }

  private lie(message: MessageInFlight, changes: Readonly<Record<string, Plain>>): string | null {
    const { kernel, nodes, faults, config } = this.system;
    const { name, from, to, entry, cause } = message;
    checkMayBeByzantine(config.protocol);
    if (from >= nodes.count) throw new UsageError('lie', `${name} comes from a client, and only nodes can lie`);
    if (entry === null) return heldByFaultReason(message);
    const liar = nodes.originalOf(from);
    const body = falsify(message.body, changes, nodes.ids[liar]!);
    if (digestOf(body) === digestOf(message.body)) return `${name} already has these values`;
    nodes.byzantine[liar] = 1;
    const claims = Object.entries(changes).map(([path, value]) => `${path} is ${formatValue(value)}`);
    faults.recordManualAction('lie', `${nodes.ids[liar]} lies in ${name} that ${claims.join(' and ')}`, [liar]);
    const content = kernel.copy(body, 'lie', () => 'a lie');
    // The network's duplicates of the message change with it.
    for (const copy of messagesInFlight(this.system))
      if (copy.name === name) kernel.pending.body[copy.entry!] = content;
    const ids = { from, to, type: kernel.pending.subjectOf(entry), message: message.number };
    kernel.recorder.recordCorrupt(ids, cause, body, 'lie');
    return null;
  }

  private delay(message: MessageInFlight, until: Micros): string | null {
    const { kernel } = this.system;
    this.laterTime('delay a message', until);
    if (message.entry === null) return heldByFaultReason(message);
    this.record(until < message.time! ? 'hasten' : 'delay', message, `arrives at ${formatDuration(until)}`);
    for (const one of this.inOrder(message)) {
      const time = one === message ? until : Math.max(until, one.time!);
      kernel.queue.push(time, kernel.pending.detach(one.entry!));
    }
    const link = kernel.network.links.link(message.from, message.to);
    link.lastArrival = Math.max(link.lastArrival, until);
    return null;
  }

  /** Returns the message and, on a connection, the later messages that cannot overtake it. */
  private inOrder(message: MessageInFlight): readonly MessageInFlight[] {
    if (this.firstOnConnection(message) === null) return [message];
    return messagesInFlight(this.system).filter(
      ({ link, number, entry, time }) =>
        link === message.link && number >= message.number && entry !== null && time !== null,
    );
  }

  /**
   * Returns the oldest message in flight on the same connection, or null on a datagram link. Messages from before a
   * reset do not hold up those of the new connection.
   */
  private firstOnConnection(message: MessageInFlight): MessageInFlight | null {
    const { system } = this;
    if (system.kernel.network.links.link(message.from, message.to).connection === null) return null;
    const same = messagesInFlight(system).filter(
      (one) => one.link === message.link && isStale(system, one) === isStale(system, message),
    );
    return same.reduce((first, one) => (one.number < first.number ? one : first));
  }

  private record(kind: HandAction['do'] | 'hasten', message: MessageInFlight, what: string): void {
    const { faults, kernel } = this.system;
    const { name, type, from, to } = message;
    faults.recordManualAction(kind, `${name} ${what}`, [from, to], {
      message: [type, kernel.endpointName(from), kernel.endpointName(to)],
    });
  }
}

function timerLabel(name: string | undefined, key: string | undefined): string {
  return [name, key].filter((word) => word !== undefined).join(' ');
}

function heldByFaultReason({ name }: MessageInFlight): string {
  return `${name} is held by a link fault; end that fault instead`;
}
