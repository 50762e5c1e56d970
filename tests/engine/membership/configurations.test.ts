import { describe, expect, it } from 'vitest';
import { changingRaft } from '../../../bench/first-drafts/changing-raft/protocol.js';
import { movingPaxos } from '../../../bench/first-drafts/moving-paxos/protocol.js';
import { seconds } from '../../../engine/index.js';
import { runScenario } from '../../../harness/index.js';
import { isExempt } from '../../../harness/liveness/exemptions.js';
import { storyOf } from '../../../analysis/report/model/story.js';
import { builtInRaft, change, changing, CLIENTS, SINGLE_CHANGES } from './changing-clusters.js';

const run = (scenario, options = {}) =>
  runScenario(scenario, { seed: '1', trace: 'events', until: seconds(5), ...options });
const reasonFor = ({ coverage }, name) => coverage.find(({ check }) => check === name).reason;
const changesOf = ({ result }) =>
  [...result.trace.events(['mark'])]
    .filter(({ name }) => name === 'changed-membership')
    .map(({ body }) => body.voters.join(' '));

function askedAfter({ result }, time) {
  const requests = [...result.trace.events(['send'])].filter(({ name }) => /^request:(read|write)/.test(name));
  return [...new Set(requests.filter((send) => send.time >= time).map(({ peer }) => peer))].sort();
}

const MOVE = change('1s', 'setVoters', ['n4', 'n5']);
const RANDOM_CLIENTS = { ...CLIENTS, target: 'random' };

describe('the fault reconfigure', () => {
  it('starts a standby node, and counts only the changes that take effect', () => {
    const faults = [change('1s', 'add', 'n4'), change('2s', 'add', 'n4'), change('3s', 'remove', 'n1')];
    const grown = run(changing({ standby: ['n4', 'n5'], faults }));
    expect(changesOf(grown)).toEqual(['n1 n2 n3 n4', 'n2 n3 n4']);
    expect([...grown.result.trace.events(['start'])].map(({ node }) => node)).toEqual(['n1', 'n2', 'n3', 'n4']);
  });

  it('counts a joint change once', () => {
    expect(changesOf(run(builtInRaft({ faults: [MOVE] })))).toEqual(['n4 n5']);
  });

  it('counts a change in a protocol whose roles include no leader', () => {
    const membership = { setVoters: { request: 'changeMembers', args: { voters: '$voters' } } };
    const leaderless = (faults) => run(changing({ protocol: movingPaxos, membership, faults }));
    expect(changesOf(leaderless([MOVE]))).toEqual(['n4 n5']);
    expect(changesOf(leaderless([]))).toEqual([]);
  });

  it.each([
    { votersMin: 1, sizes: [1, 2, 3, 4, 5] },
    { votersMin: 3, sizes: [3, 4, 5] },
  ])('reaches every size from $votersMin on', ({ votersMin, sizes }) => {
    const faults = [{ do: 'reconfigure', at: '1s', every: '100ms', times: 300 }];
    const scenario = changing({
      faults,
      membership: { ...SINGLE_CHANGES, votersMin },
      clients: { ...CLIENTS, stop: 0 },
    });
    const reached = changesOf(run(scenario, { until: seconds(32) })).map((voters) => voters.split(' ').length);
    expect(new Set(reached)).toEqual(new Set(sizes));
  });

  it('skips a written change that would leave too few voters', () => {
    const scenario = changing({
      faults: [change('1s', 'remove', 'n1')],
      membership: { ...SINGLE_CHANGES, votersMin: 3 },
    });
    expect(run(scenario).result.strikes).toEqual([0]);
  });

  it('lends its declaration to the fault replace', () => {
    const { addServer, removeServer, ...others } = changingRaft.onRequest;
    const protocol = { ...changingRaft, onRequest: { ...others, admit: addServer, expel: removeServer } };
    const args = { server: '$node' };
    const membership = { add: { request: 'admit', args }, remove: { request: 'expel', args } };
    const faults = [{ do: 'replace', target: 'n1', spare: 'n4', at: '1s' }];
    expect(changesOf(run(changing({ protocol, membership, faults, standby: ['n4'] }))).at(-1)).toBe('n2 n3 n4');
  });
});

describe('the voters in force', () => {
  it.each([
    { target: ['n1', 'n2', 'n3'], hasMajority: true },
    { target: ['n4'], hasMajority: false },
  ])('decide whether the loss of $target leaves a majority', ({ target, hasMajority }) => {
    const { result, violations } = run(builtInRaft({ faults: [MOVE, { do: 'crash', target, at: '2s' }] }));
    expect({ hasMajority: result.hasMajority, violations }).toEqual({ hasMajority, violations: [] });
  });

  it('are not dispensable beyond a minority', () => {
    const outages = { do: 'crash', target: { random: 1, of: 'dispensable' }, at: '2s', every: '1ms', times: 5 };
    const { result } = run(builtInRaft({ faults: [MOVE, outages] }));
    expect(result.struckFaults.flatMap(({ target = [] }) => target).sort()).toEqual(['n1', 'n2', 'n3']);
  });

  it('are the nodes that clients ask', () => {
    const moved = run(builtInRaft({ clients: RANDOM_CLIENTS, faults: [MOVE] }));
    expect(askedAfter(moved, seconds(2))).toEqual(['n4', 'n5']);
  });

  it('include the old ones of a joint configuration, also without "membership"', () => {
    const script = [{ at: '1s', client: 'c9', request: 'changeMembers', args: { voters: ['n3', 'n4', 'n5'] } }];
    const faults = [{ do: 'crash', target: ['n1', 'n2'], when: { mark: 'appended-configuration' } }];
    const nodeOptions = { n3: { electionTimeoutMsMin: 100, electionTimeoutMsMax: 101 } };
    const scenario = builtInRaft({ membership: undefined, check: undefined, script, faults, nodeOptions });
    expect(run(scenario).result.recovery.lacksVoters).toBe(true);
  });
});

describe('clients', () => {
  it('do not ask two nodes that are on standby', () => {
    const scenario = builtInRaft({ membership: undefined, standby: ['n4', 'n5'], clients: RANDOM_CLIENTS });
    expect(askedAfter(run(scenario), 0)).toEqual(['n1', 'n2', 'n3']);
  });

  it.each([
    ['addLearner', 'already a member', true],
    ['member_remove', 'n4 is not in the cluster', true],
    ['addServer', 'a change is already in progress', false],
    ['addServer', 'not the leader', false],
    ['write', 'not a member', false],
  ])('may have %s refused for ever with "%s": %s', (request, refusal, isAnswer) => {
    expect(isExempt(changing({ membership: undefined }), request, refusal)).toBe(isAnswer);
  });
});

describe('a result', () => {
  const withPosition = (position, fields = {}) => changing({ protocol: { ...changingRaft, position }, ...fields });

  it('says why no change took effect', () => {
    const why = (scenario) => reasonFor(run(scenario), 'changes of membership');
    expect(why(changing({ faults: [change('1s', 'add', 'n4')] }))).toBeNull();
    expect(why(changing({ faults: [change('1s', 'add', 'n1')] }))).toContain('none took effect');
    expect(why(changing())).toContain('none was requested');
    expect(why(withPosition(() => null))).toContain('no node declared its voters');
  });

  it('names a kind of change that never works, although another does', () => {
    const membership = { ...SINGLE_CHANGES, remove: { request: 'removeServer', args: { sever: '$node' } } };
    const misspelt = run(changing({ membership, faults: [change('1s', 'remove', 'n1'), change('2s', 'add', 'n4')] }));
    expect(reasonFor(misspelt, 'request for membership.add')).toBeNull();
    expect(reasonFor(misspelt, 'request for membership.remove')).toContain('never took effect');
  });

  it('names the field that a rule lacks', () => {
    const applied = run(withPosition((node) => ({ ...changingRaft.position(node), committed: undefined })));
    expect(reasonFor(applied, 'Configuration Matching')).toBeNull();
    expect(reasonFor(applied, 'Quorum Overlap')).toBe('no node declared "committed"');
  });

  it('has no rules for configurations without "membership"', () => {
    const position = ({ id }) => ({ index: 0, voters: [id], asOf: { index: 1, term: 1 } });
    expect(run(withPosition(position)).violations).toMatchObject([{ property: 'Configuration Matching' }]);
    expect(run(withPosition(position, { membership: undefined })).violations).toEqual([]);
  });

  it('says that a node still leads only if its role does', () => {
    const rivalsAfter = (fault) => {
      const { trace, formerLeaders } = run(changing({ faults: [fault] })).result;
      const elections = storyOf(trace.events(), undefined, undefined, formerLeaders).filter(({ text }) =>
        text.includes('becomes'),
      );
      return elections.map(({ text }) => text.includes('still leads'));
    };
    expect(rivalsAfter(change('1s', 'remove', 'leader'))).toEqual([false, false]);
    expect(rivalsAfter({ do: 'partition', shape: { isolate: 'leader' }, at: '1s' })).toEqual([false, true]);
  });

  it('names a mistake in a declaration', () => {
    expect(() => run(withPosition(() => ({ index: 0, voters: ['1'] })))).toThrow('of n1 lists "1", which is no node');
  });

  it.each([
    [{ index: 0, voters: ['n1'], asOf: 7 }, 'expected { index, term } as asOf, got 7'],
    [{ index: 0, voters: ['n1'], asof: { index: 1, term: 1 } }, 'asOf, committed, index, members, got asof'],
    [{ index: 0, voter: ['n1'] }, 'expected an object with voters, got {index: 0, voter: [n1]}'],
    [0, 'expected an object with voters'],
  ])('refuses the position %j, but only with "membership"', (position, message) => {
    expect(() => run(withPosition(() => position))).toThrow(message);
    expect(run(withPosition(() => position, { membership: undefined })).violations).toEqual([]);
  });
});

it.each([
  [{ membership: {} }, 'membership: expected at least one of add'],
  [{ membership: { add: { request: 'addSever', args: '$node' } } }, 'membership.add.request'],
  [{ membership: { add: { request: 'addServer', args: { server: 'n4' } } } }, 'membership.add.args: expected $node'],
  [{ membership: { ...SINGLE_CHANGES, votersMin: 6 } }, 'at most the 5 nodes as votersMin, got 6'],
  [{ nodes: 16 }, 'at most 15 nodes, got 16'],
  [{ protocol: { ...changingRaft, position: undefined } }, 'needs a function "position"'],
  [{ faults: [MOVE] }, 'faults.0.change: "membership" has no request for setVoters'],
  [{ faults: [MOVE], membership: undefined }, 'faults.0: reconfigure needs "membership"'],
])('an invalid declaration is refused (%#)', (fields, message) => {
  expect(() => changing(fields)).toThrow(message);
});
