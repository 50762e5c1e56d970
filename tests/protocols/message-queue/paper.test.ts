import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { messageQueue, type MessageQueue } from '../../../protocols/message-queue/protocol.js';
import { ScriptedCluster, type Script } from '../scripted-cluster.js';

// Tests for the queue's rules (acknowledgement, visibility and redelivery, as in Amazon SQS and AMQP) and the
// consumer's rules (idempotence from Helland 2012, and the end-to-end argument from Saltzer, Reed and Clark 1984).

type Cluster = ScriptedCluster<MessageQueue>;

function cluster(
  options: Partial<MessageQueue['options']> = {},
  bugs: Script<MessageQueue>['bugs'] = [],
  members = ['queue', 'a'],
): Cluster {
  return new ScriptedCluster(messageQueue, members, { options, bugs });
}

function send(c: Cluster, value: number, sequence: number | null = null): string {
  const session = sequence === null ? null : { client: 'c1', sequence };
  return c.do('queue', (node) => node.request('send', { value }, session));
}

/** Delivers a pending message of this type, if there is one. */
function arrive(c: Cluster, type: 'Poll' | 'Deliver' | 'Ack'): Cluster {
  return c.pending.some(({ message }) => message.type === type) ? c.deliver({ type }) : c;
}

/** Makes the consumer poll, and delivers the queue's response, if there is one. */
function poll(c: Cluster): Cluster {
  c.do('a', (node) => node.fire('poll'));
  return arrive(arrive(c, 'Poll'), 'Deliver');
}

/** Completes the consumer's work, and drops the poll that follows it. */
function work(c: Cluster): Cluster {
  c.do('a', (node) => node.fire('work'));
  c.pending = c.pending.filter(({ message }) => message.type !== 'Poll');
  return c;
}

const left = (c: Cluster): unknown[] => c.node('queue').durable.queue.messages.map(({ body }) => body);
const effects = (c: Cluster): number => c.node('a').durable.database.effects;

describe('a message', () => {
  it('is stored before it is acknowledged, and is delivered oldest first', () => {
    const c = cluster();
    const ref = send(c, 7);
    send(c, 8);
    expect(c.node('queue').answerTo(ref)?.kind).toBe('reply');
    expect(left(c)).toEqual([7, 8]);
    expect(poll(c).node('a').volatile.consumer.backlog).toMatchObject([{ id: 1, body: 7 }]);
  });

  it('is invisible while it is being processed, and is deleted when acknowledged', () => {
    const c = cluster();
    send(c, 7);
    poll(c);
    poll(c);
    expect(c.node('a').marked('received')).toBe(1);
    work(c);
    expect(effects(c)).toBe(1);
    expect(left(c)).toEqual([7]);
    c.deliver({ type: 'Ack' });
    expect(left(c)).toEqual([]);
  });

  it('becomes visible again if it is not acknowledged in time', () => {
    const c = cluster();
    send(c, 7);
    poll(c);
    c.crash('a').do('a', (node) => node.restart());
    expect(c.node('queue').timers.get('visible/1')?.after).toBe(ms(300));
    c.do('queue', (node) => node.fire('visible', '1'));
    work(poll(c)).deliver({ type: 'Ack' });
    expect([left(c), effects(c)]).toEqual([[], 1]);
  });

  it('is deleted only by its latest receipt, even after the timeout if it was not redelivered', () => {
    for (const again of [false, true]) {
      const c = cluster({ sticky: false }, [], ['queue', 'a', 'b']);
      send(c, 7);
      poll(c);
      c.do('queue', (node) => node.fire('visible', '1'));
      if (again) c.do('queue', (node) => node.deliver('b', { type: 'Poll' }));
      work(c).deliver({ type: 'Ack' });
      expect(left(c)).toEqual(again ? [7] : []);
      if (!again) continue;
      c.do('queue', (node) => node.deliver('b', { type: 'Ack', id: 1, receipt: 2 }));
      expect(left(c)).toEqual([]);
    }
  });

  it('never reuses a receipt, because the delivery count is durable', () => {
    const c = cluster();
    send(c, 7);
    poll(c);
    c.crash('queue').do('queue', (node) => node.restart());
    c.do('queue', (node) => node.deliver('a', { type: 'Poll' }));
    expect(c.pending.at(-1)?.message).toMatchObject({ type: 'Deliver', delivery: { receipt: 2 } });
  });

  it('becomes visible again when the queue restarts', () => {
    const c = cluster();
    send(c, 7);
    poll(c);
    c.crash('queue').do('queue', (node) => node.restart());
    expect(c.node('queue').volatile.queue.invisible.size).toBe(0);
  });

  it('is stored once if its producer retries', () => {
    const c = cluster();
    send(c, 7, 1);
    const again = send(c, 7, 1);
    expect(c.node('queue').answerTo(again)?.kind).toBe('reply');
    send(c, 8, 2);
    expect(left(c)).toEqual([7, 8]);
  });

  it('is rejected if the queue is full', () => {
    const c = cluster({ lengthMax: 1 });
    send(c, 7);
    expect(c.node('queue').answerTo(send(c, 8))?.kind).toBe('fail');
  });
});

describe('a consumer', () => {
  it('skips and re-acknowledges a duplicate if it is idempotent', () => {
    const c = cluster();
    send(c, 7);
    work(poll(c));
    c.pending = []; // The acknowledgement is lost.
    c.crash('a').do('a', (node) => node.restart());
    c.do('queue', (node) => node.fire('visible', '1'));
    work(poll(c)).deliver({ type: 'Ack' });
    expect([left(c), effects(c)]).toEqual([[], 1]);
  });

  it('processes a duplicate again if it is careless', () => {
    const c = cluster({ consumer: 'careless' });
    send(c, 7);
    work(poll(c));
    c.pending = [];
    c.do('queue', (node) => node.fire('visible', '1'));
    work(poll(c));
    expect(effects(c)).toBe(2);
    expect(c.violations).toEqual([expect.stringMatching(/message 7 took effect again at a$/)]);
  });

  it('forgets IDs that cannot be redelivered', () => {
    const c = cluster();
    for (const value of [1, 2, 3, 4]) {
      send(c, value);
      work(poll(c)).deliver({ type: 'Ack' });
      c.pending = [];
    }
    expect(c.node('a').durable.database).toMatchObject({ effects: 4, seen: [4] });
  });
});

describe('at most once', () => {
  it('the queue deletes a message before delivering it', () => {
    const c = cluster({ delivery: 'at-most-once', consumer: 'careless', promise: 'at-most-once' });
    send(c, 7);
    c.do('a', (node) => node.fire('poll'));
    c.deliver({ type: 'Poll' });
    expect(left(c)).toEqual([]);
    c.deliver({ type: 'Deliver' });
    work(c);
    expect([effects(c), c.pending]).toEqual([1, []]);
  });
});
