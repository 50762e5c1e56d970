import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { showValue } from '../values.js';
import { KafkaHistory, tookEffect, type Exchange, type Log, type Message } from './kafka-log.js';
import { eachKey } from './each-key.js';
import { WorkloadFindings, type Workload } from './workload.js';
import { signatureOf, TRANSACTION, type RequestSignature } from '../history/signature.js';

/** A request that selects the logs of a consumer. */
const SELECTION: RequestSignature = { takes: 'value', replies: 'nothing' };

/**
 * The `kafka` workload of Jepsen and Maelstrom, in which clients send messages to logs and poll them. The operations
 * `send`, `poll` and `txn` consist of steps `["send", key, message]` and `["poll"]`, which complete as `["send", key,
 * [offset, message]]` and `["poll", {key: [[offset, message]]}]`. `assign` and `subscribe` select the logs that a
 * consumer polls.
 */
export const kafka: Workload = eachKey({
  name: 'kafka',
  summary:
    'clients send messages to logs and poll them; messages must have one order and must not be lost or duplicated',
  signature: signatureOf({
    send: TRANSACTION,
    poll: TRANSACTION,
    txn: TRANSACTION,
    assign: SELECTION,
    subscribe: SELECTION,
  }),
  followsClients: true,
  finalRequests: [
    { request: 'assign', args: { value: ['$key'] } },
    { request: 'poll', args: [['poll']] },
  ],
  anomalies: {
    'inconsistent-offsets': 'two messages have the same offset',
    duplicate: 'one message has two offsets',
    'lost-write': 'an acknowledged message was never polled, although later ones were',
    G1a: 'a message of a failed transaction was polled',
    'garbage-read': 'a polled message was never sent',
    'precommitted-read': 'a transaction polled its own message before committing',
    'poll-skip': 'a consumer skipped a message between two operations',
    'nonmonotonic-poll': 'a consumer moved backwards or repeated a message between two operations',
    'nonmonotonic-send': "a producer's message got a lower offset than its previous one",
    'int-poll-skip': 'poll-skip within one operation',
    'int-nonmonotonic-poll': 'nonmonotonic-poll within one operation',
    'int-nonmonotonic-send': 'nonmonotonic-send within one operation',
  },
  knows: ({ f, value }) => (f === 'send' || f === 'poll') && Array.isArray(value) && isStep(value[0] as Value, f),
  judge(history, options = {}) {
    const found = new KafkaHistory(history);
    const findings = new WorkloadFindings(options);
    const { logs, exchanges, messages } = found;
    if (findings.take(messages)) {
      const all = [...exchanges.values()];
      const withoutResult = all.filter(({ lacksResult }) => lacksResult).length;
      let unseen = 0;
      for (const log of logs.values()) unseen += checkLog(log, withoutResult === 0, findings);
      for (const exchange of all) checkExchange(exchange, findings);
      checkClients(found, findings);
      noteLimits(found, findings);
      // These messages might have been polled later, so the history ends too early for a verdict.
      if (unseen > 0) findings.open = `${unseen} unseen: acknowledged but not polled by the end of the history`;
      else if (messages === exchanges.size) findings.comparedNothing('nothing was sent or polled');
      else if (all.every(({ polled }) => polled.length === 0)) findings.comparedNothing('no poll returned a message');
      if (withoutResult > 0)
        findings.notes.push(
          `${withoutResult} successful polls have no result in this file; their results may be only in history.txt`,
        );
    }
    return findings.result('kafka', exchanges.size);
  },
});

function noteLimits({ operations, exchanges }: KafkaHistory, { notChecked }: WorkloadFindings): void {
  const all = [...exchanges.values()];
  if (all.some(({ lacksResult }) => lacksResult))
    notChecked.push({ check: 'lost-write', reason: 'the results of some polls are missing' });
  if (operations.some(({ f, outcome }) => f === 'subscribe' && outcome !== 'failed'))
    notChecked.push({ check: 'the order between polls', reason: 'after subscribe, a rebalance may move a consumer' });
  if (all.filter(({ sent, polled }) => sent.length > 0 && sent.length + polled.length > 1).length > 1)
    notChecked.push({ check: 'G0 and G1c', reason: 'this workload does not look for cycles between transactions' });
}

function isStep(step: Value, f: string): boolean {
  return Array.isArray(step) && step[0] === f;
}

/**
 * Checks one log, and returns the number of acknowledged messages that may simply not have been polled yet.
 *
 * @param hasAllPolls false if the result of a successful poll is missing. That poll may have returned any message, so
 *   none is known to be lost.
 */
function checkLog(log: Log, hasAllPolls: boolean, findings: WorkloadFindings): number {
  const { name, entries, places, senders, pollers } = log;
  const senderOf = (value: Value): number[] => {
    const sender = senders.get(value);
    return sender === undefined ? [] : [sender.operation.id];
  };
  let latest = -1;
  for (const [place, { offset, values }] of entries.entries()) {
    const [first, second] = values as [Value, Value?];
    if (second !== undefined) {
      findings.add('inconsistent-offsets', [...senderOf(first), ...senderOf(second)], () => {
        return `offset ${offset} of log ${name} holds both ${showValue(first)} and ${showValue(second)}`;
      });
    }
    for (const value of values) {
      const at = places.get(value) as { first: number; last: number };
      if (at.first === place && pollers.get(value) !== undefined) latest = place;
      if (at.first !== place || at.last === place) continue;
      findings.add('duplicate', senderOf(value), () => {
        return `${showValue(value)} appears in log ${name} at offsets ${offset} and ${entries[at.last]?.offset}`;
      });
    }
  }
  let unseen = 0;
  for (const sender of new Set(senders.values())) {
    if (!tookEffect(sender)) continue;
    for (const message of sender.sent) {
      if (message.log !== log || pollers.get(message.value) !== undefined) continue;
      const at = places.get(message.value);
      if (!hasAllPolls || at === undefined || at.last > latest) {
        unseen += sender.operation.outcome === 'ok' ? 1 : 0;
        continue;
      }
      const later = entries[latest]?.values.find((value) => pollers.get(value) !== undefined) as Value;
      const poller = (pollers.get(later) as Exchange).operation;
      findings.add('lost-write', [sender.operation.id, poller.id], () => {
        return `operation ${sender.operation.id} sent ${showValue(message.value)} to log ${name}, but it was never polled, although operation ${poller.id} polled the later message ${showValue(later)}`;
      });
    }
  }
  return unseen;
}

/** Finds the anomalies in one operation that do not depend on its client's earlier operations. */
function checkExchange({ operation, polled }: Exchange, findings: WorkloadFindings): void {
  const { id, outcome } = operation;
  for (const { log, value } of polled) {
    const sender = log.senders.get(value);
    const says = `operation ${id} polled ${showValue(value)} from log ${log.name}`;
    if (sender === undefined) findings.add('garbage-read', [id], () => `${says}, but that message was never sent`);
    else if (sender.operation === operation)
      findings.add('precommitted-read', [id], () => `${says}, which is its own message`);
    else if (sender.operation.outcome === 'failed' && outcome === 'ok') {
      findings.add(
        'G1a',
        [sender.operation.id, id],
        () => `${says}, which was sent by the failed operation ${sender.operation.id}`,
      );
    }
  }
}

/** A client's position in one log: its latest message and the operation that sent or polled it. */
type LogCursor = { readonly message: Message; readonly operation: Operation };
type Position = Map<Log, LogCursor>;

interface Client {
  readonly polled: Position;
  readonly sent: Position;
  /**
   * True once the client has called `subscribe`. From then on, a rebalance may unassign the client's logs and later
   * reassign them at a different offset.
   */
  subscribed: boolean;
}

/**
 * Checks that each poll continues from the client's previous position, unless the client was reassigned in between, and
 * that each client's sends get increasing offsets.
 */
function checkClients({ operations, exchanges }: KafkaHistory, findings: WorkloadFindings): void {
  const clients = new Map<Operation['process'], Client>();
  for (const operation of operations) {
    const client = clients.get(operation.process) ?? { polled: new Map(), sent: new Map(), subscribed: false };
    clients.set(operation.process, client);
    const { f, outcome } = operation;
    if (outcome !== 'failed' && (f === 'assign' || f === 'subscribe')) {
      client.polled.clear();
      client.subscribed = f === 'subscribe';
    }
    const exchange = exchanges.get(operation);
    if (exchange === undefined) continue;
    if (exchange.lacksResult) client.polled.clear();
    const polled = moved(client.polled, operation, exchange.polled, (before, message) => {
      const sameStep = before.operation === operation && before.message.step === message.step;
      if (sameStep || !client.subscribed) checkPoll(before, { message, operation }, findings);
    });
    // After a failed operation, the consumer returns to its previous position.
    if (outcome === 'ok') for (const [log, position] of polled) client.polled.set(log, position);
    if (outcome === 'failed') continue;
    const sent = moved(client.sent, operation, exchange.sent, (before, message) => {
      checkSend(before, { message, operation }, findings);
    });
    for (const [log, position] of sent) client.sent.set(log, position);
  }
}

/**
 * Calls `each` for every message of an operation, passing the client's previous message in the same log. Returns the
 * client's new position in each of those logs.
 */
function moved(
  from: Position,
  operation: Operation,
  messages: readonly Message[],
  each: (before: LogCursor, message: Message) => void,
): Position {
  const now: Position = new Map();
  for (const message of messages) {
    const before = now.get(message.log) ?? from.get(message.log);
    if (before !== undefined) each(before, message);
    now.set(message.log, { message, operation });
  }
  return now;
}

/**
 * Returns the distance from the first message to the second in log entries (1 if they are adjacent), or undefined if an
 * offset is unknown.
 */
function distance({ message: { log, value } }: LogCursor, next: LogCursor): number | undefined {
  const [from, to] = [log.places.get(value)?.first, log.places.get(next.message.value)?.first];
  return from === undefined || to === undefined ? undefined : to - from;
}

function checkPoll(before: LogCursor, next: LogCursor, findings: WorkloadFindings): void {
  const by = distance(before, next) ?? 1;
  if (by === 1) return;
  const inner = before.operation === next.operation ? 'int-' : '';
  const says = (): string => `operation ${next.operation.id} polled ${describeSuccession(before, next, 'from')}`;
  if (by < 1)
    findings.add(
      `${inner}nonmonotonic-poll`,
      idsOf(before, next),
      () => `${says()}, although it is at ${by === 0 ? 'the same' : 'an earlier'} offset`,
    );
  else {
    const { entries, places } = before.message.log;
    const skipped = entries[(places.get(before.message.value)?.first ?? 0) + 1]?.values[0];
    findings.add(
      `${inner}poll-skip`,
      idsOf(before, next),
      () => `${says()}, skipping ${showValue(skipped)}${by > 2 ? ` and ${by - 2} more` : ''}`,
    );
  }
}

function checkSend(before: LogCursor, next: LogCursor, findings: WorkloadFindings): void {
  if ((distance(before, next) ?? 1) > 0) return;
  const inner = before.operation === next.operation ? 'int-' : '';
  findings.add(
    `${inner}nonmonotonic-send`,
    idsOf(before, next),
    () => `operation ${next.operation.id} sent ${describeSuccession(before, next, 'to')}, but it got an earlier offset`,
  );
}

function describeSuccession(before: LogCursor, next: LogCursor, where: 'from' | 'to'): string {
  const { log, value } = before.message;
  const when = before.operation === next.operation ? '' : ` (operation ${before.operation.id})`;
  return `${showValue(next.message.value)} ${where} log ${log.name} after ${showValue(value)}${when}`;
}

function idsOf(before: LogCursor, next: LogCursor): number[] {
  return before.operation === next.operation ? [next.operation.id] : [before.operation.id, next.operation.id];
}
