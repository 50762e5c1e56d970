import { confirmedRound } from './client.js';
import { latestConfiguration } from './configuration.js';
import { beginRound } from './replication.js';
import type { AdministrativeAnswer, RaftNode } from './shape.js';

/*
 * An administrative request that appends no entry is answered from the leader's own state, which may be stale. For
 * example, n1 is cut off, and its successor removes n2. If n1 is now asked to add n2, it finds nothing to change, but
 * must not report success. Such an answer is a read of the configuration, so it follows the rules for reads (thesis, 6.4).
 */

/**
 * Gives the answer once a majority has acknowledged a new heartbeat round, and both the leader's no-op and its latest
 * configuration are committed. A leader that steps down before then redirects the client.
 */
export function answerWhenConfirmed(node: RaftNode, answer: AdministrativeAnswer): void {
  const { volatile, options } = node;
  const waiting = volatile.answers ?? [];
  if (waiting.length >= options.pendingMax) return node.fail(answer.ref, 'overloaded');
  const index = Math.max(volatile.termStartIndex, latestConfiguration(node).index);
  beginRound(node);
  volatile.answers = [...waiting, { answer, index, round: volatile.round }];
  // A sole voter is its own majority.
  sendConfirmedAnswers(node);
}

/** Rounds and indexes never decrease along the queue, so the scan stops at the first answer that must wait. */
export function sendConfirmedAnswers(node: RaftNode): void {
  const { answers, commitIndex } = node.volatile;
  if (answers === undefined) return;
  for (const { answer, index, round } of [...answers]) {
    if (index > commitIndex || round > confirmedRound(node)) return;
    answers.shift();
    if ('refusal' in answer) node.fail(answer.ref, answer.refusal);
    else node.reply(answer.ref, answer.result);
  }
}
