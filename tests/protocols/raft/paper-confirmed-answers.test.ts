import { describe, expect, it } from 'vitest';
import type { RequestName } from '../../../engine/index.js';
import type { Raft, RaftOptions } from '../../../protocols/raft/protocol.js';
import { append, ScriptedNode } from './scripted-node.js';

const voters = ['n1', 'n2', 'n3'];

/** n1 has just been elected, and its no-op at index 1 is not committed. */
function newLeader(options: Partial<RaftOptions> = {}): ScriptedNode {
  return new ScriptedNode({ options: { voters, ...options } }).start().lead();
}

/** n1 leads, and has committed the learner n4 at index 2. */
function leader(): ScriptedNode {
  const node = newLeader();
  node.acknowledge('n2', 1);
  node.request('addLearner', { server: 'n4' });
  node.acknowledge('n2', 2);
  node.replies = [];
  return node;
}

function answers({ replies, failures }: ScriptedNode): object[] {
  return [...replies, ...failures];
}

describe.each<[RequestName<Raft>, object, object]>([
  ['addServer', { server: 'n2' }, { result: null }],
  ['addLearner', { server: 'n4' }, { result: null }],
  ['addLearner', { server: 'n2' }, { reason: 'n2 is a voter' }],
  ['removeServer', { server: 'n5' }, { result: null }],
  ['changeMembers', { voters }, { result: null }],
  ['transferLeadership', { to: 'n1' }, { result: true }],
  ['transferLeadership', { to: 'n5' }, { reason: 'n5 is no voter' }],
])('thesis 6.4: %s %j, which appends nothing,', (name, args, answer) => {
  it('is answered once, when a majority has acknowledged a later heartbeat', () => {
    const node = leader();
    const earlierRound = node.volatile.round;
    const ref = node.request(name, args);
    node.acknowledge('n2', 2, earlierRound);
    node.acknowledge('n4', 2);
    expect(answers(node)).toEqual([]);
    node.acknowledge('n2', 2);
    node.acknowledge('n3', 2);
    expect(answers(node)).toEqual([{ ref, ...answer }]);
  });

  it('is redirected by a deposed leader, before and after it learns of its successor', () => {
    const node = leader();
    const before = node.request(name, args);
    node.receive('n3', append(2, [2, 1]));
    const after = node.request(name, args);
    node.lead().acknowledge('n2', 3, 1);
    expect(answers(node)).toEqual([]);
    expect(node.redirects.map(({ ref }) => ref)).toEqual([before, after]);
  });
});

describe('an answer from the leader’s configuration', () => {
  it('waits for a commit in the leader’s term', () => {
    const node = newLeader();
    const ref = node.request('addServer', { server: 'n2' });
    node.acknowledge('n2', 0);
    expect(answers(node)).toEqual([]);
    node.acknowledge('n2', 1);
    expect(answers(node)).toEqual([{ ref, result: null }]);
  });

  it('waits until that configuration is committed', () => {
    const node = leader();
    node.request('removeServer', { server: 'n4' });
    node.request('removeServer', { server: 'n4' });
    node.acknowledge('n2', 2);
    expect(answers(node)).toEqual([]);
    node.acknowledge('n2', 3);
    expect(node.replies).toHaveLength(2);
  });

  it('is not given if a later leader commits the configuration, because it may have been replaced already', () => {
    const node = leader();
    const original = node.request('removeServer', { server: 'n4' });
    node.request('removeServer', { server: 'n4' });
    node.receive('n3', append(2, [3, 1], [2], 4));
    expect(answers(node)).toEqual([{ ref: original, result: null }]);
  });

  it('is refused if pendingMax others are waiting', () => {
    const node = newLeader({ pendingMax: 1 });
    node.request('addServer', { server: 'n2' });
    const ref = node.request('addServer', { server: 'n2' });
    expect(answers(node)).toEqual([{ ref, reason: 'overloaded' }]);
  });
});
