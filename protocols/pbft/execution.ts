import { ms } from '../../engine/index.js';
import { applyOnce } from '../parts/key-value.js';
import { sessionState } from '../parts/sessions.js';
import { isPrimary } from './certificates.js';
import { takeCheckpoint } from './log.js';
import { commandOf, type PbftRequest, type Replica } from './shape.js';

/** Section 4.2: executes the committed requests in the order of their sequence numbers. */
export function execute(node: Replica): void {
  const { durable, volatile, options } = node;
  for (let next; (next = durable.log.get(durable.lastExecuted + 1)?.committed);) {
    const { request } = next;
    const sequence = ++durable.lastExecuted;
    if (request !== null) {
      // No session is ever evicted, because a Byzantine primary could then replay that client's requests.
      applyOnce(durable.machine, commandOf(request), request.value.session, sequence, Infinity);
      replyIfExecuted(node, request);
    }
    node.mark('executed', { sequence });
    if (sequence % options.checkpointEvery === 0) takeCheckpoint(node);
  }
  const [oldest] = volatile.waiting.keys();
  for (const [client, { value }] of Array.from(volatile.waiting)) {
    if (sessionState(durable.machine.sessions, value.session) === 'new') continue;
    volatile.waiting.delete(client);
    // Only the oldest request stops the timer, or a primary could starve one client by serving the others.
    if (client !== oldest || durable.isChanging) continue;
    volatile.failedViews = 0;
    stopTimer(node);
  }
  watchPrimary(node);
}

/** Section 4.1: a replica remembers its last reply to each client. Returns false if the request has yet to execute. */
export function replyIfExecuted(node: Replica, { value: { ref, session } }: PbftRequest): boolean {
  const { sessions } = node.durable.machine;
  const state = sessionState(sessions, session);
  if (state === 'repeated') node.relay(ref, { outcome: 'ok', value: sessions.get(session.client)!.result });
  return state !== 'new';
}

/** Section 4.4: a backup's timer runs while it waits for a request. */
export function watchPrimary(node: Replica): void {
  if (node.volatile.waiting.size > 0 && !node.durable.isChanging && !isPrimary(node)) startTimer(node);
}

export function startTimer(node: Replica): void {
  const { volatile, options } = node;
  if (volatile.isTimerRunning) return;
  volatile.isTimerRunning = true;
  const doublings = Math.min(30, Math.max(0, volatile.failedViews - 1));
  const limitMs = Math.max(options.viewTimeoutMs, options.viewTimeoutMsMax);
  node.setTimer('view', ms(Math.min(options.viewTimeoutMs * (1 << doublings), limitMs)));
}

export function stopTimer(node: Replica): void {
  node.volatile.isTimerRunning = false;
  node.cancelTimer('view');
}
