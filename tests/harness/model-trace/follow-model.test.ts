import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { followModel } from '../../../harness/model-trace/follow-model.js';
import { isAsInModel, readItfValue } from '../../../harness/model-trace/model-value.js';
import { readModelSteps } from './traces.js';

const example = (ending: string): string =>
  readFileSync(new URL(`../../../examples/models/raft-election${ending}`, import.meta.url), 'utf8');
const trace = example('.itf.json');
const mapping = example('.yaml');

describe('the example', () => {
  it('Raft conforms to its election model', () => {
    expect(followModel(trace, mapping)).toMatchObject({
      steps: 8,
      answer: 'conforms',
      checked: ['term', 'role', 'votes'],
    });
  });

  it('a planted bug diverges at the step that exposes it', () => {
    const { departure } = followModel(trace, mapping, { bug: 'skips-log-check' });
    expect(departure).toMatchObject({ step: 7, action: 'requestVote (candidate: n1, voter: n3)' });
    expect(departure!.differences).toContain('role of n1 is leader; in the model: candidate');
  });

  it('an impossible action and an invariant violation are divergences too', () => {
    const impatient = mapping.replace('{voter}>{candidate} RequestVoteReply', '{voter}>{candidate} AppendEntries');
    expect(followModel(trace, impatient).departure).toMatchObject({
      differences: expect.arrayContaining([expect.stringContaining('no such message is in flight')]) as string[],
    });
    const steps = ['stand(n1)', 'stand(n2)', 'vote(n1, n3)', 'crash(n3)', 'vote(n2, n3)'].join('\n');
    const how = [
      'protocol: raft',
      'bug: forgets-vote',
      'actions:',
      '  stand: tick {1} until candidate',
      '  crash: |',
      '    crash {1}',
      '    restart {1}',
      '  vote: |',
      '    deliver {1}>{2} RequestVote',
      '    deliver {2}>{1} RequestVoteReply',
    ].join('\n');
    const { departure } = followModel(steps, how);
    expect(departure).toMatchObject({ step: 5, differences: [expect.stringContaining('BROKEN')] });
  });
});

describe('traces', () => {
  it('can name the action in a string, a record or a tuple', () => {
    const stepOf = (action: unknown) => readModelSteps(JSON.stringify({ states: [{ action }] }), 'x')[0];
    expect(stepOf('stand')).toMatchObject({ action: 'stand', picks: {} });
    expect(stepOf({ tag: 'Stand', value: { node: 'n1' } })).toMatchObject({ action: 'Stand', picks: { node: 'n1' } });
    expect(stepOf({ name: 'Stand', node: 'n1' })).toMatchObject({ action: 'Stand', picks: { node: 'n1' } });
    expect(stepOf({ '#tup': ['Stand', 'n1'] })).toMatchObject({ action: 'Stand', picks: { 1: 'n1' } });
    expect(() => readModelSteps('{"states": [{"x": 1}]}', 'x', 'last')).toThrow(
      'has no variable last to record which action was taken; its variables are x',
    );
  });

  it('are extracted from the full output of TLC', () => {
    const printed = [
      'Error: Invariant OneLeader is violated.',
      'State 1: <Initial predicate>',
      '/\\ term = (n1 :> 0 @@ n2 :> 0)',
      '/\\ role = [n1 |-> "follower", n2 |-> "follower"]',
      '',
      'State 2: <Stand(n1) line 12, col 3 to line 14, col 9 of module Raft>',
      '/\\ term = (n1 :> 1 @@',
      '            n2 :> 0)',
      '/\\ sent = {<<n1, n2, TRUE>>, <<-1>>}',
      '',
      '42 states generated, 23 distinct states found.',
    ].join('\n');
    const [first, second] = readModelSteps(printed, 'x');
    expect(first).toMatchObject({ action: 'Initial predicate', state: { role: { n1: 'follower', n2: 'follower' } } });
    const state = {
      term: new Map([
        ['n1', 1],
        ['n2', 0],
      ]),
      sent: new Set([['n1', 'n2', true], [-1]]),
    };
    expect(second).toEqual({ action: 'Stand', picks: { 1: 'n1' }, state: { ...first!.state, ...state } });
    const how = 'protocol: raft\nactions:\n  Stand: tick {1} until candidate\nstate:\n  term: currentTerm\n';
    expect(followModel(printed, how)).toMatchObject({ steps: 1, answer: 'conforms' });
    expect(followModel(printed.replace('n1 :> 1', 'n1 :> 2'), how).departure!.differences).toEqual([
      'currentTerm of n1 is 1; in the model: 2',
    ]);
    expect(() => readModelSteps(printed.replace('n2 :> 0)', 'n2 0)'), 'x')).toThrow('x:3: expected :>');
  });

  it('can contain every kind of value', () => {
    const some = { tag: 'Some', value: { '#set': [{ '#bigint': '2' }, { '#tup': ['a', true] }] } };
    expect(readItfValue(some)).toEqual(new Set([2, ['a', true]]));
    expect(
      [
        { tag: 'None', value: { '#tup': [] } },
        { tag: 'Yes', value: { '#tup': [] } },
      ].map(readItfValue),
    ).toEqual([null, 'Yes']);
    expect(readItfValue({ '#map': [['n1', { x: [] }]] })).toEqual(new Map([['n1', { x: [] }]]));
  });

  it('are compared structurally', () => {
    const set = (...items: never[]) => new Set(items) as never;
    expect(isAsInModel(set('a' as never, 'b' as never), ['b', 'a'])).toBe(true);
    expect(isAsInModel(set('a' as never), ['b', 'a'])).toBe(false);
    expect(isAsInModel({ term: 1 }, { term: 1, more: 2 })).toBe(true);
    expect(isAsInModel(new Map([['k', 1]]) as never, { k: 1, l: 2 })).toBe(false);
  });
});

it('an invalid mapping is rejected with its position', () => {
  const refusal = (from: string, to: string) => () =>
    followModel(trace, mapping.replace(from, to), { mappingFile: 'm.yaml' });
  expect(refusal('stand:', 'stood:')).toThrow(
    'm.yaml has no mapping for the action stand (mapped actions: stood, requestVote)',
  );
  expect(refusal('{voter}>{candidate}', '{votr}>{candidate}')).toThrow(
    /m.yaml:9:1: requestVote has no argument or variable votr/,
  );
  expect(refusal('deliver {candidate}', 'delivr {candidate}')).toThrow(/m.yaml:8:1: unknown action delivr/);
  expect(refusal('term: currentTerm', 'trem: currentTerm')).toThrow(
    'refers to the variable trem, which the model does not have',
  );
});
