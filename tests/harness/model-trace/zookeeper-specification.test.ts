import { expect, it } from 'vitest';
import { followModel, type Followed } from '../../../harness/model-trace/follow-model.js';
import { zooKeeperSpecification } from '../../../harness/model-trace/specifications/zookeeper.js';
import { perServer, traceOf, type Change, type Server } from './traces.js';

const INITIAL = {
  recorder: { step: 1, pc: ['Init'] as unknown[] },
  status: perServer('ONLINE'),
  state: perServer('LOOKING'),
  zabState: perServer('ELECTION'),
  leaderAddr: perServer('NullPoint'),
  acceptedEpoch: perServer(0),
  currentEpoch: perServer(0),
  history: perServer<{ zxid: number[] }[]>([]),
  lastCommitted: perServer({ index: 0 }),
  lastProcessed: perServer({ index: 0 }),
  packetsSync: perServer({ notCommitted: [] as { zxid: number[] }[] }),
  daInv: { proposalConsistent: true },
  aaInv: { leaderLogCompleteness: true },
};
type State = typeof INITIAL;
type Step = Change<State>;

const SERVERS = ['s1', 's2', 's3'] as const;
/** The transaction that the first leader has proposed, but not committed. */
const OPEN = { zxid: [1, 2] };

function step(pc: unknown[], change: Step = () => undefined): Step {
  return (state) => {
    state.recorder = { step: state.recorder.step + 1, pc };
    change(state);
  };
}

function assemble(state: State, leader: Server, followers: readonly Server[], epoch: number, phase: string): void {
  for (const server of [leader, ...followers]) {
    state.state[server] = server === leader ? 'LEADING' : 'FOLLOWING';
    state.leaderAddr[server] = server === leader ? 'NullPoint' : leader;
    state.zabState[server] = phase;
    state.acceptedEpoch[server] = epoch;
  }
}

const SET_INIT_STATE = step(['SetInitState', 's1', new Set(['s2', 's3'])], (state) => {
  assemble(state, 's1', ['s2', 's3'], 1, 'BROADCAST');
  state.currentEpoch = perServer(1);
  state.history = perServer([{ zxid: [1, 1] }]);
  state.history.s1.push(OPEN);
  state.lastCommitted = perServer({ index: 1 });
  state.lastProcessed = perServer({ index: 1 });
});

/** A crash that ends the epoch, or that comes after its end. */
function crash(server: Server): Step {
  return step(['NodeCrash', server], (state) => {
    state.status[server] = 'OFFLINE';
    state.lastProcessed[server].index = state.history[server].length;
    for (const other of SERVERS) {
      state.state[other] = 'LOOKING';
      state.zabState[other] = 'ELECTION';
    }
  });
}

function start(server: Server): Step {
  return step(['NodeStart', server], (state) => (state.status[server] = 'ONLINE'));
}

function elect(leader: Server, follower: Server): Step {
  const pc = ['ElectionAndDiscovery', leader, new Set([follower])];
  return step(pc, (state) => assemble(state, leader, [follower], 2, 'SYNCHRONIZATION'));
}

function violating(last: Step, change: Step): Step {
  return (state) => [last(state), change(state)];
}

function follow(steps: readonly Step[], bug?: string, initial: State = INITIAL): Followed {
  const trace = traceOf(initial, [SET_INIT_STATE, ...steps]);
  return followModel(trace, zooKeeperSpecification, bug === undefined ? {} : { bug });
}

const S3_LOGS = step(['FollowerProcessPROPOSAL', 's3', 's1', OPEN.zxid], (state) => state.history.s3.push(OPEN));
const S1_RETURNS = [crash('s1'), start('s1'), elect('s1', 's3')];
const S1_SYNCS = step(['LeaderSyncFollower', 's1', 's3'], (state) => (state.currentEpoch.s1 = 2));
const S3_GETS_NEWLEADER = [
  ...S1_RETURNS,
  S1_SYNCS,
  step(['FollowerProcessPROPOSALInSync', 's3', 's1', OPEN.zxid], (state) =>
    state.packetsSync.s3.notCommitted.push(OPEN),
  ),
  step(['FollowerProcessNEWLEADER', 's3', 's1'], (state) => (state.currentEpoch.s3 = 2)),
];

it('conforms through a crash, an election and a synchronization', () => {
  const established = step(['LeaderProcessACKLD', 's1', 's3'], (state) => {
    state.zabState.s1 = 'BROADCAST';
    state.lastCommitted.s1.index = 2;
  });
  const upToDate = step(['FollowerProcessUPTODATE', 's3', 's1'], (state) => {
    state.zabState.s3 = 'BROADCAST';
    state.history.s3.push(OPEN);
    state.lastCommitted.s3.index = 2;
  });
  expect(follow([...S3_GETS_NEWLEADER, established, upToDate]).answer).toBe('conforms');
});

it('reproduces the election of a server that lacks a committed transaction, and stops there', () => {
  const steps = [
    S3_LOGS,
    step(['LeaderProcessACK', 's1', 's3', OPEN.zxid], (state) => (state.lastCommitted.s1.index = 2)),
    crash('s1'),
    violating(elect('s2', 's3'), (state) => (state.aaInv.leaderLogCompleteness = false)),
    start('s1'),
  ];
  expect(follow(steps, 'keeps-uncommitted')).toMatchObject({
    answer: 'reproduced',
    departure: { step: 5, differences: [expect.stringContaining('BROKEN Primary Integrity')] },
    notChecked: expect.arrayContaining([expect.objectContaining({ check: 'the steps after step 5' })]) as unknown,
  });
  expect(follow(steps)).toMatchObject({
    answer: 'diverges',
    departure: { step: 5, limit: expect.stringContaining('ZOOKEEPER-2845') as string },
  });
});

it('reproduces a DIFF with a transaction that the follower has logged', () => {
  const repeated = step(['FollowerProcessPROPOSALInSync', 's3', 's1', OPEN.zxid], (state) => {
    state.daInv.proposalConsistent = false;
  });
  const steps = [S3_LOGS, ...S1_RETURNS, S1_SYNCS, repeated];
  expect(follow(steps, 'keeps-uncommitted').answer).toBe('reproduced');
  expect(follow(steps).departure!.differences).toEqual(['rcvBuffer of s3 (contains 1.2) is false; in the model: true']);
});

it('names the limit if a follower loses an acknowledged DIFF', () => {
  const { limit, because } = follow([...S3_GETS_NEWLEADER, crash('s3')]).departure!;
  expect(because).toEqual([expect.stringContaining('ZOOKEEPER-3911'), 'The protocol logs it first.']);
  expect(limit).toBe(because!.join(' '));
});

it('follows a crash between the two steps of NEWLEADER only with the bug that writes the epoch first', () => {
  const withTwoSteps = { ...INITIAL, servingState: 'INITIAL' };
  const steps = [...S3_GETS_NEWLEADER, crash('s3')];
  expect(follow(steps, 'updates-epoch-first', withTwoSteps).answer).toBe('conforms');
  expect(follow(steps, undefined, withTwoSteps).departure!.limit).toContain('ZOOKEEPER-4643');
});

it('is undecided if the model violates an invariant and the protocol does not', () => {
  const steps = [violating(S3_LOGS, (state) => (state.aaInv.leaderLogCompleteness = false))];
  expect(follow(steps).undecided).toContain('the model violates leaderLogCompleteness at step 2');
});
