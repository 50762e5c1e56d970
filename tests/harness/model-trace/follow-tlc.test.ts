import { describe, expect, it } from 'vitest';
import { followModel, type Followed } from '../../../harness/model-trace/follow-model.js';
import { AT, readModelSteps, tlc } from './traces.js';

function follow(trace: string, rest = 'state: { term: currentTerm }'): Followed {
  const vote = 'Vote: "deliver {1}>{2}\\ndeliver {2}>{1}"';
  return followModel(trace, `protocol: raft\nactions: { Stand: "tick {1} until candidate", ${vote} }\n${rest}\n`);
}

const NUMBERED = tlc('term = <<0, 0, 0>>', ['Stand(2)', 'term = <<0, 1, 0>>']);
const AGREES = { verdict: 'ok', departure: null, undecided: null };

describe('numbered servers', () => {
  it('map to the nodes in order, even where TLC prints a function as a sequence', () => {
    expect(follow(NUMBERED)).toEqual({ ...AGREES, answer: 'conforms', steps: 1, checked: ['term'], notChecked: [] });
    expect(follow(NUMBERED.replace('0, 1, 0', '9, 1, 5')).departure!.differences).toEqual([
      'currentTerm of n1 is 0; in the model: 9',
      'currentTerm of n3 is 0; in the model: 5',
    ]);
  });

  it('are translated inside values, except when compared with numbers', () => {
    const state = (term: string, vote: string, votes: string): string =>
      `term = <<${term}>>\n/\\ vote = <<${vote}>>\n/\\ votes = <<${votes}>>`;
    const trace = tlc(state('0, 0, 0', '0, 0, 0', '{}, {}, {}'), [
      'Stand(2)',
      state('0, 1, 0', '0, 2, 0', '{}, {2}, {}'),
    ]);
    const mapping = 'state: { term: currentTerm, vote: votedFor.candidate, votes: votes }\nnames: { 0: null }';
    expect(follow(trace, mapping)).toMatchObject(AGREES);
    expect(follow(trace.replace('{2}', '{3}'), mapping).departure).toMatchObject({ step: 1 });
  });

  it('need a "names" mapping if they start at 0', () => {
    const trace = tlc('term = (0 :> 0 @@ 1 :> 0 @@ 2 :> 0)', ['Stand(1)', 'term = (0 :> 0 @@ 1 :> 1 @@ 2 :> 0)']);
    expect(follow(trace)).toMatchObject({ departure: null, undecided: 'these variables were never compared: term' });
    expect(follow(trace, 'state: { term: currentTerm }\nnames: { 0: n1, 1: n2, 2: n3 }')).toMatchObject(AGREES);
  });
});

describe('a variable that was never compared makes the verdict undecided', () => {
  const always = (variables: string): string => tlc(variables, ['Stand(n1)', variables]);

  it.each([
    ['no key is a node', always('term = (s1 :> 9 @@ s2 :> 9)'), 'its keys are s1, s2: the nodes are n1, n2, n3'],
    ['it is a number', always('term = 9'), 'name one node, as in n1.currentTerm'],
    ['it is a set', always('term = {n1}'), 'has no entry per node'],
    ['the trace is a list of actions', 'Stand(n1)', 'the trace has no variables'],
  ])('%s', (_, trace, reason) => {
    expect(follow(trace)).toMatchObject({
      departure: null,
      undecided: 'these variables were never compared: term',
      checked: [],
      notChecked: [{ check: 'term', reason: expect.stringContaining(reason) as string }],
    });
  });

  it('even if another variable matches the model', () => {
    const trace = always('index = <<0, 0, 0>>\n/\\ term = 9');
    const followed = follow(trace, 'state: { index: commitIndex, term: currentTerm }');
    expect(followed).toMatchObject({ undecided: 'these variables were never compared: term', checked: ['index'] });
  });

  it('the field is misspelled, and the model has only empty values', () => {
    const { undecided, notChecked } = follow(
      always('vote = <<Nil>>'),
      'state: { vote: votdFor }\nnames: { Nil: null }',
    );
    expect([undecided, notChecked]).toEqual([
      expect.any(String),
      [{ check: 'vote', reason: 'n1 has no field votdFor' }],
    ]);
    expect(() => follow(NUMBERED, 'state: { term: curentTerm }')).toThrow('curentTerm, which is not a field of raft');
  });

  it('the mapping names no variable, or the trace has no steps', () => {
    expect(follow(NUMBERED, '').undecided).toBe('no variable was compared: mapping has no state section');
    expect(follow('# nothing\n', '').undecided).toBe('trace has no steps');
    expect(followModel('Stand(n1)', 'protocol: raft\nactions: { Stand: null }').undecided).toContain(
      'does not map any action',
    );
  });
});

it('checks the properties of the mapping after the last step', () => {
  const withProperty = (property: string): Followed =>
    follow(NUMBERED, `state: { term: currentTerm }\nproperties: [${property}]`);
  expect(withProperty('{ property: always, holds: { mark: became-leader } }').departure).toMatchObject({ step: 1 });
  expect(
    withProperty('{ property: one leader a term, leads: { mark: became-leader }, term: term }').undecided,
  ).toContain('was not checked');
});

it('lists unmapped variables, and servers that are not nodes', () => {
  const followed = follow(tlc('term = <<0, 0, 0, 0>>\n/\\ pc = 1', ['Stand(1)', 'term = <<1, 0, 0, 7>>\n/\\ pc = 2']));
  expect(followed).toMatchObject({ ...AGREES, notChecked: [{ check: 'term[4]' }, { check: 'pc' }] });
});

describe('the output of TLC', () => {
  const message = (code: string, text: string): string =>
    `@!@!@STARTMSG ${code} @!@!@\n${text}\n@!@!@ENDMSG ${code.split(':')[0]!} @!@!@\n`;
  const states = NUMBERED.trim().split('\n\n');
  const tool = states.map((state) => message('2217:4', state.replace('State ', ''))).join('');
  const coverage = message('2772:0', `<Stand ${AT}>: 3:5`);

  it.each([
    ['with -tool', message('2110:1', 'Invariant Inv is violated.') + tool + coverage],
    ['with -tool on Windows', tool.replaceAll('\n', '\r\n')],
    ['indented, without blank lines', `${states.join('\n')}\n2 states generated.`.replaceAll(/^/gm, '    ')],
    ['with a single variable', NUMBERED.replaceAll('/\\ ', '')],
    ['that ends in stuttering', tool + message('2218:4', '3: Stuttering')],
  ])('is parsed %s', (_, text) => expect(readModelSteps(text, 'x')).toEqual(readModelSteps(NUMBERED, 'x')));

  it('keeps the variables that -difftrace omits', () => {
    const trace = tlc('term = <<0, 0, 0>>\n/\\ index = <<0, 0, 0>>', ['Stand(1)', 'term = <<1, 0, 0>>']);
    expect(follow(trace, 'state: { term: currentTerm, index: commitIndex }')).toMatchObject(AGREES);
  });

  it('can contain string escapes, and model values that start with a digit', () => {
    const trace = tlc('x = 2PC\n/\\ y = "a\\"b"');
    expect(readModelSteps(trace, 'x')[0]!.state).toEqual({ x: '2PC', y: 'a"b' });
  });

  it('can name the action in a variable', () => {
    const trace = tlc('term = <<0>>\n/\\ last = <<"Init">>', ['Next', 'term = <<1>>\n/\\ last = <<"Stand", 1>>']);
    expect(follow(trace, 'state: { term: currentTerm }\naction: last')).toMatchObject({ ...AGREES, notChecked: [] });
  });

  it('can consist of only an initial state', () => {
    const trace = 'Error: Invariant Inv is violated by the initial state:\nterm = <<3, 0, 0>>\n';
    expect(follow(trace).departure).toMatchObject({ step: 0 });
  });

  it('is replayed only up to a loop or a second trace, and the rest is listed as not checked', () => {
    const followed = follow(tool + message('2122:4', `1: Back to state: <Reset ${AT}>`) + tool);
    const notChecked = [
      { check: "the model's temporal property" },
      { check: 'the step back to an earlier state' },
      { check: '1 of 2 error traces' },
    ];
    expect(followed).toMatchObject({ answer: 'conforms', steps: 1, notChecked });
  });

  it.each([
    [message('2193:0', 'Model checking completed.'), 'x is TLC output, but it contains no error trace'],
    [tool.replace('0, 1, 0', '0, 1 0'), 'x:7: expected ,'],
    [tlc('x = SUBSET {1}\n/\\ y = 1'), 'x:2: expected the end of the value'],
    ['Stand(n1 n2)', 'x:1: expected , in the arguments of Stand(n1 n2)'],
  ])('is rejected with the line of the error: %#', (text, why) => expect(() => readModelSteps(text, 'x')).toThrow(why));
});

describe('a step without a named action', () => {
  const roles = (...names: string[]) => `role = <<${names.map((name) => `"${name}"`).join(', ')}>>`;
  const FOLLOWERS = roles('follower', 'follower', 'follower');
  const N2_STANDS = roles('follower', 'candidate', 'follower');
  const actions = ({ inferred = [] }: Followed) => inferred.map(({ action }) => action);

  it.each([
    ['the heading Action', tlc('term = <<0, 0, 0>>', ['Action', 'term = <<0, 1, 0>>'])],
    ['the heading Next', tlc('term = <<0, 0, 0>>', ['Next', 'term = <<0, 1, 0>>'])],
    ['a name without arguments', tlc('term = <<0, 0, 0>>', ['Stand', 'term = <<0, 1, 0>>'])],
    ['ITF', JSON.stringify({ states: [{ term: [0, 0, 0] }, { term: [0, 1, 0] }] })],
    ['a trace module', 'trace == \n <<\n ([term |-> <<0, 0, 0>>]),\n ([term |-> <<0, 1, 0>>])\n >>\n----'],
  ])('is inferred from its state, with %s', (_, trace) => {
    expect(follow(trace)).toMatchObject({
      answer: 'conforms',
      inferred: [{ step: 1, action: 'Stand (1: n2)', alternatives: [] }],
    });
  });

  it('is inferred if the servers are strings, which TLC prints as the fields of a record', () => {
    const trace = tlc('term = [s1 |-> 0, s2 |-> 0]', ['Action', 'term = [s1 |-> 1, s2 |-> 0]']);
    expect(actions(follow(trace, 'names: { s1: n1, s2: n2 }\nstate: { term: currentTerm }'))).toEqual([
      'Stand (1: n1)',
    ]);
  });

  it('is reported as ambiguous if several actions match', () => {
    const trace = tlc(FOLLOWERS, ['Action', N2_STANDS], ['Action', roles('follower', 'leader', 'follower')]);
    expect(follow(trace, 'state: { role: role }').inferred![1]).toEqual({
      step: 2,
      action: 'Vote (1: n2, 2: n1)',
      alternatives: ['Vote (1: n2, 2: n3)'],
    });
  });

  it('is revised if a later step needs another choice', () => {
    // Nothing visible changes in step 2. Only if n3 got the request then can its reply elect n2 in step 3.
    const mapping = `protocol: raft
actions: { Stand: "tick {1} until candidate", Ask: "deliver {1}>{2} RequestVote", Count: "deliver {1}>{2} RequestVoteReply" }
state: { role: role }`;
    const elected = roles('follower', 'leader', 'follower');
    const trace = tlc(FOLLOWERS, ['Action', N2_STANDS], ['Action', N2_STANDS], ['Count(3, 2)', elected]);
    const followed = followModel(trace, mapping);
    expect(followed).toMatchObject(AGREES);
    expect(actions(followed)).toEqual(['Stand (1: n2)', 'Ask (1: n2, 2: n3)']);
  });

  it('may change only variables that are not compared', () => {
    expect(actions(follow(tlc('term = <<0, 0, 0>>', ['Action', 'other = 1'])))).toEqual(['no action']);
  });

  it('diverges if no action matches, and names the closest', () => {
    expect(follow(tlc('term = <<0, 0, 0>>', ['Action', 'term = <<0, 1, 7>>'])).departure).toEqual({
      step: 1,
      action: 'no mapped action matches; the closest is Stand (1: n2)',
      did: ['tick n2 until candidate'],
      differences: ['currentTerm of n3 is 0; in the model: 7'],
    });
  });

  it('needs variables to compare, and valid script lines', () => {
    const trace = tlc('term = <<0, 0, 0>>', ['Action', 'term = <<0, 1, 0>>']);
    expect(() => follow(trace, '')).toThrow('has no variables to infer them from');
    expect(() => followModel(trace, 'protocol: raft\nactions: { A: "tik {1}" }\nstate: { term: currentTerm }')).toThrow(
      'unknown action tik',
    );
  });
});
