import { beforeEach, expect, it } from 'vitest';
import { twoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario, StillRun } from '../../../harness/index.js';

const scenario = defineScenario({ protocol: raft, name: 'still', summary: 'Still.', nodes: 3, until: '1s' });
let run: StillRun;
beforeEach(() => {
  run = new StillRun(scenario, { seed: '1' });
});
const names = (): string[] => run.messages().map(({ name }) => name);

it('does nothing on its own', () => {
  run.news();
  run.wait(ms(1_000));
  expect(run.news()).toEqual([]);
  expect(names()).toEqual([]);
});

it('delivers, drops and duplicates the selected messages', () => {
  expect(run.tickUntil('n1', 'candidate')).toBe(true);
  expect(names()).toEqual(['n1>n2 RequestVote#1', 'n1>n3 RequestVote#1']);
  expect(run.double({ to: 'n2' })).toBe(1);
  expect(run.lose({ to: 'n3' })).toBe(1);
  expect(run.deliver({ from: 'n1', type: 'RequestVote', number: 1 })).toBe(2);
  expect(names()).toEqual(['n2>n1 RequestVoteReply#1', 'n2>n1 RequestVoteReply#2']);
  expect(run.deliver({ from: 'n3' })).toBe(0);
});

it('settles messages among a subset of the nodes', () => {
  run.tickUntil('n1', 'candidate');
  expect(run.settle(['n1', 'n2'])).toBe(true);
  expect(run.simulation.role('n1')).toEqual({ name: 'leader', term: 1 });
  expect(run.simulation.role('n3')).toEqual({ name: 'follower', term: 0 });
  expect(names()).toEqual(['n1>n3 RequestVote#1', 'n1>n3 AppendEntries#1']);
});

it("advances one node's clock until a timer fires", () => {
  const [election] = run.timers('n2');
  expect(run.tickUntil('n2', 'election')).toBe(true);
  expect(run.simulation.clock('n2')?.monotonic).toBe(election!.in);
  expect(run.simulation.clock('n1')?.monotonic).toBe(0);
  expect(run.tickUntil('n3', 'heartbeat')).toBe(false);
});

it('sees a timer that is due at the same instant as another, unless that one cancels it', () => {
  const ticking = (first) => {
    const protocol = defineProtocol({
      name: 'timers',
      onStart: (node) => void ['first', 'second'].map((name) => node.setTimer(name, ms(50))),
      onTimer: { first, second() {} },
    });
    return new StillRun({ ...scenario, protocol }, { seed: '1' });
  };
  expect(ticking(() => {}).tickUntil('n1', 'second')).toBe(true);
  expect(ticking((node) => node.cancelTimer('second')).tickUntil('n1', 'second')).toBe(false);
});

it('sends client requests and delivers the replies immediately', () => {
  run.tickUntil('n1', 'candidate');
  run.settle();
  expect(run.ask('n1', 'write', { key: 'x', value: 1 })).toBe('c1');
  expect(run.simulation.history.map(({ type }) => type)).toEqual(['invoke']);
  run.settle();
  expect(run.simulation.history.map(({ type }) => type)).toEqual(['invoke', 'ok']);
  expect(run.judge()).toEqual(['ok']);
});

it('works with any protocol', () => {
  run = new StillRun({ ...scenario, protocol: twoPhaseCommit }, { seed: '1' });
  run.ask('n1', Object.keys(twoPhaseCommit.onRequest)[0]!);
  expect(run.messages().length).toBeGreaterThan(0);
  expect(run.settle()).toBe(true);
});
