import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { FIVE, cluster, get, put, sent, type Cluster } from './cluster.js';

/** Delivers the messages to all nodes that are up, and then lets the coordinator, n5, time out. */
function timeOut(c: Cluster, ref: string, down: readonly string[]): void {
  c.pending = c.pending.filter(({ to }) => !down.includes(to));
  c.deliverAll();
  c.do('n5', (node) => node.fire('replicas', ref));
}

// The replicas are n5, n3 and n2. The fallback nodes are n4 and then n1.
describe('Dynamo 4.6, the first N healthy nodes', () => {
  it.each([500, 0])('a silent fallback node is replaced by the next one, with suspectMs %i', (suspectMs) => {
    const c = cluster({ sloppy: true, w: 3, suspectMs }, FIVE);
    const ref = put(c, 'n5', 'a');
    timeOut(c, ref, ['n3']);
    timeOut(c, ref, ['n4']);
    c.deliverAll();
    expect(c.node('n5').answerTo(ref)?.kind).toBe('reply');
    expect([...c.node('n1').durable.hints.keys()]).toEqual(['n3']);
  });

  it.each([
    ['write', (c: Cluster) => put(c, 'n5', 'a')],
    ['read', (c: Cluster) => get(c, 'n5')],
  ])('a %s stops its timer once the fallback node has replied', (_, begin) => {
    const c = cluster({ sloppy: true }, FIVE);
    const ref = begin(c);
    const isRunning = () => c.node('n5').hasTimer('replicas', ref);
    timeOut(c, ref, ['n3']);
    expect(isRunning()).toBe(true);
    timeOut(c, ref, []);
    expect(isRunning()).toBe(false);
  });

  it('the next request skips a silent fallback node', () => {
    const c = cluster({ sloppy: true }, FIVE);
    const ref = put(c, 'n5', 'a');
    timeOut(c, ref, ['n3']);
    timeOut(c, ref, ['n4']);
    get(c, 'n5');
    expect(sent(c, 'Fetch')).toEqual(['n5>n5', 'n5>n1', 'n5>n2']);
  });

  it('the coordinator keeps the hint if every fallback node is silent', () => {
    const c = cluster({ sloppy: true }, FIVE);
    const ref = put(c, 'n5', 'a');
    for (const down of ['n3', 'n4', 'n1']) timeOut(c, ref, [down]);
    expect([...c.node('n5').durable.hints.keys()]).toEqual(['n3']);
  });

  it('a suspected replica is asked after all if every fallback node is silent', () => {
    const c = cluster({ sloppy: true, w: 3 }, FIVE);
    timeOut(c, put(c, 'n5', 'a'), ['n3']);
    const ref = put(c.deliverAll(), 'n5', 'b');
    timeOut(c, ref, ['n4']);
    timeOut(c, ref, ['n1']);
    expect(c.deliverAll().node('n5').answerTo(ref)?.kind).toBe('reply');
  });

  it('a request that skips a replica does not prolong its suspicion', () => {
    const c = cluster({ sloppy: true, suspectMs: 500 }, FIVE);
    timeOut(c, put(c, 'n5', 'a'), ['n3']);
    c.now += ms(300);
    timeOut(c, put(c, 'n5', 'b'), []);
    c.now += ms(300);
    get(c, 'n5');
    expect(sent(c, 'Fetch')).toContain('n5>n3');
  });
});
