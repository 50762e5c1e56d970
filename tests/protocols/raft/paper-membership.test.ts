import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import type { Configuration, Entry, RaftOptions } from '../../../protocols/raft/protocol.js';
import { append, entry, ScriptedNode } from './scripted-node.js';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];

function cluster(voters: readonly string[], setup: ConstructorParameters<typeof ScriptedNode>[0] = {}): ScriptedNode {
  const options: Partial<RaftOptions> = { ...setup.options, voters };
  return new ScriptedNode({ members: five, ...setup, options });
}

/** n1 leads these voters, and its no-op is committed. */
function leader(voters: readonly string[], setup: ConstructorParameters<typeof ScriptedNode>[0] = {}): ScriptedNode {
  const node = cluster(voters, setup).start();
  node.fire('election');
  const others = voters.filter((voter) => voter !== node.id);
  for (const from of others) node.receive(from, { type: 'RequestVoteReply', term: 1, voteGranted: true });
  for (const from of others) node.acknowledge(from, 1);
  expect(node.volatile).toMatchObject({ role: 'leader', commitIndex: 1 });
  node.take();
  return node;
}

const configurationEntry = (
  index: number,
  term: number,
  voters: readonly string[],
  oldVoters: readonly string[] | null = null,
): Entry => ({
  index,
  term,
  command: {
    op: 'configuration',
    configuration: {
      voters: voters.map(nodeId),
      oldVoters: oldVoters === null ? null : oldVoters.map(nodeId),
      learners: [],
    },
  },
  session: null,
});

const latest = (node: ScriptedNode): Configuration => node.volatile.configurations.at(-1)!.configuration;
const voteFor = (node: ScriptedNode, from: string): void =>
  node.receive(from, { type: 'RequestVoteReply', term: node.durable.currentTerm, voteGranted: true });

describe('thesis 4.1: configurations are log entries', () => {
  it('a configuration takes effect when it is appended, and reverts if it is truncated', () => {
    const node = cluster(['n1', 'n2', 'n3']).start();
    node.receive('n2', { ...append(1, [0, 0]), entries: [entry(1, 1), configurationEntry(2, 1, ['n1', 'n2'])] });
    expect(latest(node).voters).toEqual(['n1', 'n2']);
    expect(node.volatile.commitIndex).toBe(0);
    node.receive('n3', append(2, [1, 1], [2]));
    expect(latest(node).voters).toEqual(['n1', 'n2', 'n3']);
  });

  it('a restarted server uses the latest configuration in its log', () => {
    const node = cluster(['n1', 'n2', 'n3']).start();
    node.receive('n2', { ...append(1, [0, 0]), entries: [configurationEntry(1, 1, ['n1', 'n2', 'n3', 'n4'])] });
    node.crashAndRestart();
    expect(latest(node).voters).toEqual(['n1', 'n2', 'n3', 'n4']);
    expect(node.volatile.others).toEqual(['n2', 'n3', 'n4']);
  });

  it('a snapshot contains the configuration as of its last entry, and a server that installs it adopts it', () => {
    const node = leader(['n1', 'n2', 'n3'], { options: { snapshotAfter: 2 } });
    node.request('removeServer', { server: 'n3' });
    node.acknowledge('n2', 2);
    const { snapshot } = node.durable;
    expect(snapshot).toMatchObject({
      lastIncludedIndex: 2,
      configuration: { index: 2, configuration: { voters: ['n1', 'n2'] } },
    });
    const joiner = cluster(['n1', 'n2', 'n3'], { id: 'n4' }).start();
    joiner.receive('n1', { type: 'InstallSnapshot', term: 1, snapshot: snapshot!, round: 0, sentAt: 0 });
    expect(latest(joiner).voters).toEqual(['n1', 'n2']);
    joiner.crashAndRestart();
    expect(latest(joiner).voters).toEqual(['n1', 'n2']);
  });
});

describe('thesis 4.1: one server at a time', () => {
  it('AddServer: the server catches up; then the new configuration is committed by its own majority', () => {
    const node = leader(['n1', 'n2', 'n3']);
    const ref = node.request('addServer', { server: 'n4' });
    expect(node.durable.log).toHaveLength(1);
    node.refuse('n4', 1, null);
    node.acknowledge('n4', 1);
    expect(latest(node).voters).toEqual(['n1', 'n2', 'n3', 'n4']);
    node.acknowledge('n2', 2);
    expect(node.replies).toEqual([]);
    // A majority is now three of four.
    node.acknowledge('n4', 2);
    expect(node.replies).toEqual([{ ref, result: null }]);
  });

  it('RemoveServer: the removed server receives nothing more, and is not needed to commit its removal', () => {
    const node = leader(['n1', 'n2', 'n3', 'n4']);
    const ref = node.request('removeServer', { server: 'n4' });
    expect(node.takeAll('AppendEntries').map(({ to }) => to)).toEqual(['n2', 'n3']);
    node.acknowledge('n2', 2);
    expect(node.replies).toEqual([{ ref, result: null }]);
  });

  it('the next configuration is appended only after the previous one is committed', () => {
    const node = leader(['n1', 'n2', 'n3', 'n4', 'n5']);
    node.request('removeServer', { server: 'n5' });
    const second = node.request('removeServer', { server: 'n4' });
    expect(node.durable.log).toHaveLength(2);
    node.acknowledge('n2', 2);
    node.acknowledge('n3', 2);
    expect(node.durable.log).toHaveLength(3);
    node.acknowledge('n2', 3);
    expect(node.replies.map(({ ref }) => ref)).toContain(second);
  });

  it('during a change, a different request is rejected and an identical request shares the result', () => {
    const node = leader(['n1', 'n2', 'n3']);
    const first = node.request('addServer', { server: 'n4' });
    const other = node.request('addServer', { server: 'n5' });
    const again = node.request('addServer', { server: 'n4' });
    expect(node.failures).toEqual([{ ref: other, reason: 'another change is under way' }]);
    node.acknowledge('n4', 1);
    const late = node.request('addServer', { server: 'n4' });
    node.acknowledge('n2', 2);
    node.acknowledge('n4', 2);
    const done = node.request('addServer', { server: 'n4' });
    node.acknowledge('n2', 2);
    node.acknowledge('n4', 2);
    expect(node.replies.map(({ ref }) => ref)).toEqual([first, again, late, done]);
  });

  it('every client that requested a change is told whether it completed or was aborted', () => {
    const node = leader(['n1', 'n2', 'n3']);
    const refs = [1, 2].map(() => node.request('changeMembers', { voters: ['n1', 'n2'] }));
    node.acknowledge('n2', 2);
    node.acknowledge('n2', 3);
    expect(node.replies.map(({ ref }) => ref)).toEqual(refs);
    const silent = leader(['n1', 'n2', 'n3']);
    const given = [1, 2].map(() => silent.request('addServer', { server: 'n4' }));
    for (let i = 0; i < 5; i += 1) silent.fire('heartbeat');
    expect(silent.failures).toEqual(given.map((ref) => ({ ref, reason: 'n4 does not answer' })));
  });

  it('any server rejects a request that names an unknown server', () => {
    for (const node of [leader(['n1', 'n2', 'n3']), cluster(['n1', 'n2', 'n3']).start()]) {
      node.request('addServer', { server: 'n99' });
      node.request('addLearner', { server: 'n99' });
      node.request('removeServer', { server: 'n99' });
      node.request('changeMembers', { voters: ['n1', 'n99'] });
      expect(node.failures.map(({ reason }) => reason)).toEqual(Array(4).fill('there is no server n99'));
    }
  });

  it('the last voter cannot be removed, and followers redirect administrators to the leader', () => {
    const node = leader(['n1']);
    node.request('removeServer', { server: 'n1' });
    expect(node.failures.map(({ reason }) => reason)).toEqual(['no voter would be left']);
    const follower = cluster(['n1', 'n2', 'n3']).start();
    follower.receive('n2', append(1, [0, 0]));
    const ref = follower.request('changeMembers', { voters: ['n2'] });
    expect(follower.redirects).toEqual([{ ref, to: 'n2' }]);
  });

  it('Ongaro 2015: a leader appends no configuration until it has committed an entry from its own term', () => {
    const appended = (node: ScriptedNode): number => {
      node.with(1, [1, 1]).start().lead();
      node.request('removeServer', { server: 'n5' });
      return node.durable.log.filter(({ command }) => command.op === 'configuration').length;
    };
    const node = cluster(five);
    expect(appended(node)).toBe(0);
    node.acknowledge('n2', 3);
    node.acknowledge('n3', 3);
    expect(latest(node).voters).toEqual(['n1', 'n2', 'n3', 'n4']);
    expect(appended(cluster(five, { bug: 'changes-before-own-commit' }))).toBe(1);
  });

  it('a single-node cluster can grow and shrink back to one node', () => {
    const node = leader(['n1']);
    node.request('addServer', { server: 'n2' });
    node.acknowledge('n2', 1);
    expect(node.volatile.commitIndex).toBe(1);
    node.acknowledge('n2', 2);
    node.request('removeServer', { server: 'n2' });
    expect(node.volatile).toMatchObject({ commitIndex: 3, others: [], progress: {} });
    expect(node.replies).toHaveLength(2);
  });
});

describe('thesis 4.2.1: new servers catch up', () => {
  it('in rounds, until a round takes less than an election timeout', () => {
    const node = leader(['n1', 'n2', 'n3']);
    node.request('addServer', { server: 'n4' });
    node.request('write', { key: 'x', value: 1 });
    node.now += ms(200);
    node.acknowledge('n4', 1);
    expect(node.durable.log).toHaveLength(2);
    node.now += ms(100);
    node.acknowledge('n4', 2);
    expect(node.marks.find(({ name }) => name === 'caught-up')?.detail).toEqual({ server: 'n4', rounds: 2 });
    expect(latest(node).voters).toContain('n4');
  });

  it('for at most catchUpRoundsMax rounds', () => {
    const node = leader(['n1', 'n2', 'n3'], { options: { catchUpRoundsMax: 2 } });
    const ref = node.request('addServer', { server: 'n4' });
    for (const value of [1, 2]) {
      node.request('write', { key: 'x', value });
      node.now += ms(200);
      node.acknowledge('n4', value);
    }
    expect(node.failures).toEqual([{ ref, reason: 'n4 is too slow to catch up' }]);
    expect(node.volatile).toMatchObject({ change: null, others: ['n2', 'n3'] });
  });

  it('a server that does not respond for an election timeout is not added', () => {
    const node = leader(['n1', 'n2', 'n3']);
    const ref = node.request('addServer', { server: 'n4' });
    for (let i = 0; i < 5; i += 1) node.fire('heartbeat');
    expect(node.failures).toEqual([{ ref, reason: 'n4 does not answer' }]);
  });

  it('a server that is catching up does not count towards any majority', () => {
    const node = leader(['n1', 'n2', 'n3']);
    node.request('addServer', { server: 'n4' });
    node.request('write', { key: 'x', value: 1 });
    node.now += ms(200);
    node.acknowledge('n4', 2);
    expect(node.volatile.commitIndex).toBe(1);
  });

  it('a leader that steps down before it has appended the configuration redirects the administrator', () => {
    const node = leader(['n1', 'n2', 'n3']);
    const ref = node.request('addServer', { server: 'n4' });
    node.receive('n2', append(2, [1, 1]));
    expect(node.redirects).toEqual([{ ref, to: null }]);
    expect(node.volatile.others).toEqual(['n2', 'n3']);
  });
});

describe('thesis 4.2.2: removing the leader', () => {
  it('the leader does not count itself in the new configuration, and steps down when it is committed', () => {
    const node = leader(['n1', 'n2', 'n3']);
    const ref = node.request('removeServer', { server: 'n1' });
    node.acknowledge('n2', 2);
    // n1 and n2 are two of three in the old configuration, but n2 is only one of two in the new one.
    expect(node.volatile).toMatchObject({ role: 'leader', commitIndex: 1 });
    node.acknowledge('n3', 2);
    expect(node.replies).toEqual([{ ref, result: null }]);
    expect(node.volatile.role).toBe('follower');
    node.take();
    node.fire('election');
    expect(node.take()).toEqual([]);
  });

  it('a server whose removal is not committed yet may still be elected, but does not count its own vote', () => {
    const node = cluster(['n1', 'n2', 'n3']).start();
    node.receive('n2', { ...append(1, [0, 0]), entries: [configurationEntry(1, 1, ['n2', 'n3'])] });
    node.take();
    node.fire('election');
    expect(node.takeAll('RequestVote').map(({ to }) => to)).toEqual(['n2', 'n3']);
    voteFor(node, 'n2');
    expect(node.volatile.role).toBe('candidate');
    voteFor(node, 'n3');
    expect(node.volatile.role).toBe('leader');
  });

  it('a server that has not been added yet never starts an election', () => {
    const node = cluster(['n1', 'n2', 'n3'], { id: 'n4' }).start();
    node.receive('n1', append(1, [0, 0], [1]));
    node.take();
    node.now += ms(1_000);
    node.fire('election');
    expect(node.take()).toEqual([]);
    expect(node.durable.currentTerm).toBe(1);
  });
});

describe('thesis 4.1 and 4.2.3: servers outside the configuration', () => {
  it('a server grants votes to, and accepts entries from, servers outside its configuration', () => {
    const node = cluster(['n1', 'n2', 'n3']).start();
    node.receive('n5', { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 });
    expect(node.takeOne('RequestVoteReply').voteGranted).toBe(true);
    node.receive('n5', append(1, [0, 0], [1]));
    expect(node.takeOne('AppendEntriesReply').success).toBe(true);
  });

  it('votes from servers outside the configuration do not count', () => {
    const node = cluster(['n1', 'n2', 'n3']).start();
    node.fire('election');
    voteFor(node, 'n4');
    voteFor(node, 'n5');
    expect(node.volatile.role).toBe('candidate');
  });
});

describe('paper, section 6: joint consensus', () => {
  /** The leader n1 has appended C_old,new (from {n1, n2, n3} to {n1, n4, n5}) but has not replicated it yet. */
  function joint(setup: ConstructorParameters<typeof ScriptedNode>[0] = {}): { node: ScriptedNode; ref: string } {
    const node = leader(['n1', 'n2', 'n3'], setup);
    const ref = node.request('changeMembers', { voters: ['n1', 'n4', 'n5'] });
    node.acknowledge('n4', 1);
    expect(node.durable.log).toHaveLength(1);
    node.acknowledge('n5', 1);
    expect(latest(node)).toMatchObject({ voters: ['n1', 'n4', 'n5'], oldVoters: ['n1', 'n2', 'n3'] });
    node.take();
    return { node, ref };
  }

  it('C_old,new is committed by both majorities, and C_new is then committed by its own majority', () => {
    const { node, ref } = joint();
    node.acknowledge('n4', 2);
    node.acknowledge('n5', 2);
    expect(node.volatile.commitIndex).toBe(1);
    node.acknowledge('n2', 2);
    expect(node.volatile.commitIndex).toBe(2);
    expect(latest(node)).toMatchObject({ voters: ['n1', 'n4', 'n5'], oldVoters: null });
    expect(node.replies).toEqual([]);
    node.acknowledge('n5', 3);
    expect(node.replies).toEqual([{ ref, result: null }]);
    expect(node.volatile.others).toEqual(['n4', 'n5']);
  });

  it('under C_old,new, a candidate needs both majorities', () => {
    const node = cluster(['n1', 'n2', 'n3']).start();
    node.receive('n2', {
      ...append(1, [0, 0]),
      entries: [configurationEntry(1, 1, ['n1', 'n4', 'n5'], ['n1', 'n2', 'n3'])],
    });
    node.fire('election');
    voteFor(node, 'n4');
    voteFor(node, 'n5');
    expect(node.volatile.role).toBe('candidate');
    voteFor(node, 'n3');
    expect(node.volatile.role).toBe('leader');
  });

  it('a new leader completes its predecessor’s change once C_old,new is committed', () => {
    const joined = (node: ScriptedNode): readonly string[] | null => {
      node.start();
      node.receive('n2', {
        ...append(1, [0, 0]),
        entries: [configurationEntry(1, 1, ['n1', 'n4', 'n5'], ['n1', 'n2', 'n3'])],
      });
      node.fire('election');
      for (const voter of ['n4', 'n3']) voteFor(node, voter);
      return latest(node).oldVoters;
    };
    const node = cluster(['n1', 'n2', 'n3']);
    expect(joined(node)).toEqual(['n1', 'n2', 'n3']);
    node.acknowledge('n4', 2);
    node.acknowledge('n2', 2);
    expect(latest(node)).toMatchObject({ voters: ['n1', 'n4', 'n5'], oldVoters: null });
    expect(joined(cluster(['n1', 'n2', 'n3'], { bug: 'leaves-joint-early' }))).toBeNull();
  });

  it('a change to the current set of voters succeeds without a new entry', () => {
    const node = leader(['n1', 'n2', 'n3']);
    const ref = node.request('changeMembers', { voters: ['n3', 'n2', 'n1', 'n1'] });
    node.acknowledge('n2', 1);
    expect(node.replies).toEqual([{ ref, result: null }]);
    expect(node.durable.log).toHaveLength(1);
  });
});
