import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { followModel, type Followed } from '../../../harness/model-trace/follow-model.js';
import { readModelTrace } from '../../../harness/model-trace/model-steps.js';
import { AT, tlc } from './traces.js';

const ELECTION = `protocol: raft
names: { Nil: null }
actions:
  Stand: tick {1} until candidate
  Reboot: |
    crash {1}
    restart {1}
  Grant: deliver {1}>{2} RequestVote
  Count: deliver {2}>{1} RequestVoteReply
`;
const VOTES = `${ELECTION}state: { vote: votedFor.candidate }\n`;

/** n2 votes for n1, restarts and keeps its vote. `record` returns the variable that records each action. */
function rebootTrace(record: (action: string) => string, heading = 'Next'): string {
  const state = (action: string, votes: string): string => `${record(action)}\n/\\ vote = <<${votes}>>`;
  return tlc(
    state('<<"Init">>', 'Nil, Nil, Nil'),
    [heading, state('<<"Stand", n1>>', 'n1, Nil, Nil')],
    [heading, state('<<"Grant", n1, n2>>', 'n1, n1, Nil')],
    [heading, state('<<"Reboot", n2>>', 'n1, n1, Nil')],
  );
}

describe('the answer', () => {
  const roles = (n1: string, n3: string): string => `role = <<"${n1}", "follower", "${n3}">>`;
  const twoLeaders = tlc(
    roles('follower', 'follower'),
    ['Stand(n1)', roles('candidate', 'follower')],
    ['Stand(n3)', roles('candidate', 'candidate')],
    ['Grant(n1, n2)', roles('candidate', 'candidate')],
    ['Count(n1, n2)', roles('leader', 'candidate')],
    ['Reboot(n2)', roles('leader', 'candidate')],
    ['Grant(n3, n2)', roles('leader', 'candidate')],
    ['Count(n3, n2)', roles('leader', 'leader')],
  );
  const mapping = `${ELECTION}state: { role: role }\n`;

  it('is reproduced if every state matches and an invariant is violated', () => {
    const followed = followModel(twoLeaders, mapping, { bug: 'forgets-vote' });
    expect(followed).toMatchObject({ answer: 'reproduced', departure: { step: 7 } });
  });

  it('is diverges if a state differs, even if an invariant is violated too', () => {
    expect(followModel(twoLeaders, mapping)).toMatchObject({ answer: 'diverges', departure: { step: 7 } });
    const oneLeader = twoLeaders.replace(roles('leader', 'leader'), roles('leader', 'candidate'));
    expect(followModel(oneLeader, mapping, { bug: 'forgets-vote' }).answer).toBe('diverges');
  });

  it('is diverges if the trace is known not to be a counterexample', () => {
    const actions = [
      'Init',
      'Stand n1',
      'Stand n3',
      'Grant n1 n2',
      'Count n1 n2',
      'Reboot n2',
      'Grant n3 n2',
      'Count n3 n2',
    ];
    const states = actions.map((action) => ({ action: action.split(' '), snapshot: [null] }));
    const answerFor = (status: string): string =>
      followModel(JSON.stringify({ '#meta': { status }, states }), `${ELECTION}state: { snapshot: snapshot }`, {
        bug: 'forgets-vote',
      }).answer;
    expect({ ok: answerFor('ok'), violation: answerFor('violation') }).toEqual({
      ok: 'diverges',
      violation: 'reproduced',
    });
  });

  it("lists the model's violated invariant if the protocol conforms", () => {
    const trace = `Error: Invariant NoVotes is violated.\n${rebootTrace((action) => `action = ${action}`)}`;
    expect(followModel(trace, VOTES)).toMatchObject({ answer: 'conforms', notChecked: [{ check: 'NoVotes' }] });
  });
});

describe('a recorded restart exposes a bug', () => {
  const simulated = (comment: string): string => {
    const states = rebootTrace((action) => `action = ${action}`).replaceAll(
      /State (\d): .*/g,
      `${comment}STATE_$1 == `,
    );
    return `---------------- MODULE trace_0_1 -----------------\n${states}\n=================`;
  };

  it.each([
    ['in a conventional variable', rebootTrace((action) => `action = ${action}`), ''],
    ['in any other variable', rebootTrace((action) => `did = ${action}`), ''],
    ['in a nested field', rebootTrace((action) => `recorder = [n |-> 0, pc |-> ${action}]`), ''],
    ['in a declared field', rebootTrace((action) => `recorder = [pc |-> ${action}]`), 'action: recorder.pc'],
    ['under a heading that is not mapped', rebootTrace((action) => `action = ${action}`, 'MCNext'), ''],
    ['in a simulation file', simulated(''), ''],
    ['in a simulation file with headings', simulated(`\\* <Next ${AT}>\n`), ''],
  ])('%s', (_, trace, declaration) => {
    expect(followModel(trace, VOTES + declaration)).toEqual(
      expect.objectContaining({ answer: 'conforms', steps: 3, notChecked: [] }),
    );
    const { departure } = followModel(trace, VOTES + declaration, { bug: 'forgets-vote' });
    expect(departure).toMatchObject({ step: 3, action: 'Reboot (1: n2)' });
  });

  it('and is refused if it is not mapped', () => {
    const trace = rebootTrace((action) => `did = ${action}`);
    expect(() => followModel(trace, VOTES.replace('Reboot', 'Other'))).toThrow('no mapping for the action Reboot');
  });
});

it("does not take PlusCal's pc for the last action", () => {
  const trace = tlc('vote = <<Nil>>\n/\\ pc = "Stand"', ['Next', 'vote = <<n1>>\n/\\ pc = "Reboot"']);
  expect(followModel(trace, VOTES)).toMatchObject({ answer: 'conforms', inferred: [{ action: 'Stand (1: n1)' }] });
});

it('does not take a compared variable for the last action', () => {
  const trace = tlc('role = <<"follower">>', ['Next', 'role = <<"candidate">>']);
  const mapping = 'protocol: raft\nactions: { candidate: "tick {1} until candidate" }\nstate: { role: role }';
  expect(followModel(trace, mapping).inferred).toMatchObject([{ action: 'candidate (1: n1)' }]);
  expect(followModel(trace.replace('"candidate"', '"candidate", "follower"'), mapping).answer).toBe('conforms');
});

it('infers a fault only if nothing else explains a step, and marks it', () => {
  const roles = (role: string): string => `role = <<"${role}", "follower", "follower">>`;
  const trace = tlc(
    roles('follower'),
    ['Next', roles('follower')],
    ['Next', roles('candidate')],
    ['Next', roles('follower')],
  );
  const { inferred } = followModel(trace, `${ELECTION}state: { role: role }`);
  expect(inferred!.map(({ action, fault }) => ({ action, fault }))).toEqual([
    { action: 'no action' },
    { action: 'Stand (1: n1)' },
    { action: 'Reboot (1: n1)', fault: true },
  ]);
});

describe('a set as an argument', () => {
  /** The last line always fails, so the result lists the lines. */
  const linesFor = (action: string, template: string): readonly string[] =>
    followModel(action, `protocol: raft\nactions:\n  A: "${template}\\ndeliver TimeoutNow"`).departure!.did.slice(
      0,
      -1,
    );

  it.each([
    ['A(n1, {n2, n3})', 'settle {1} {2}', ['settle n1 n2 n3']],
    ['A(1, {2, 3})', 'deliver {1}>{2} RequestVote', ['deliver n1>n2 RequestVote', 'deliver n1>n3 RequestVote']],
    [
      'A({n1, n2})',
      'ask {1} changeMembers voters: {1}',
      ['n1', 'n2'].map((n) => `ask ${n} changeMembers voters: [n1, n2]`),
    ],
    ['A(n1, {})', 'settle {1} {2}', ['settle n1']],
    ['A({})', 'settle {1}', []],
    ['A({})', 'tick {1} until candidate', []],
  ])('%s in %s', (action, template, lines) => expect(linesFor(action, template)).toEqual(lines));
});

describe('the translation of a variable', () => {
  const terms = tlc('term = <<1, 1, 1>>', ['Stand(n1)', 'term = <<2, 1, 1>>']);
  const follow = (trace: string, state: string): Followed => followModel(trace, `${ELECTION}state: { ${state} }`);

  it('adds an offset', () => {
    expect(follow(terms, 'term: { field: currentTerm, offset: -1 }').answer).toBe('conforms');
    expect(
      follow(terms.replace('2, 1, 1', '3, 1, 1'), 'term: { field: currentTerm, offset: -1 }').departure,
    ).toMatchObject({
      differences: ['currentTerm of n1 is 1; in the model: 3, which stands for 2'],
    });
  });

  it('does not offset a number that has a name', () => {
    const trace = tlc('votedIn = <<-1, -1>>', ['Stand(n1)', 'votedIn = <<0, -1>>']);
    expect(follow(trace, 'votedIn: { field: votedFor.term, offset: 1, names: { -1: null } }').answer).toBe('conforms');
  });

  it('rejects an unknown key', () => {
    expect(() => follow(terms, 'term: { field: currentTerm, ofset: -1 }')).toThrow(/mapping:10:.*ofset/);
  });
});

describe('several steps of the model as one step of the protocol', () => {
  const mapping = `${ELECTION}  UpdateTerm: { suspend: '{1}' }
  Handle: { do: 'deliver {2}>{1} RequestVote', resume: '{1}' }
state: { term: currentTerm }`;
  const steps = [
    ['Stand(n1)', 'term = <<1, 0, 0>>'],
    ['UpdateTerm(n2)', 'term = <<1, 1, 0>>'],
    ['Stand(n3)', 'term = <<1, 1, 1>>'],
    ['Handle(n2, n1)', 'term = <<1, 1, 1>>'],
  ] as const;
  const trace = tlc('term = <<0, 0, 0>>', ...steps);

  it('leave out one node in between', () => {
    expect(followModel(trace, mapping)).toMatchObject({ answer: 'conforms', notChecked: [] });
    expect(followModel(trace.replace('<<1, 1, 1>>', '<<1, 1, 7>>'), mapping).departure).toMatchObject({ step: 3 });
    expect(followModel(trace.replaceAll('<<1, 1, 1>>', '<<1, 7, 1>>'), mapping).departure).toMatchObject({ step: 4 });
  });

  it('are inferred too', () => {
    const withoutGrant = mapping.replace(/ {2}Grant.*\n/, '');
    expect(followModel(trace.replace('UpdateTerm(n2)', 'UpdateTerm'), withoutGrant).inferred).toMatchObject([
      { step: 2, action: 'UpdateTerm (1: n2)' },
    ]);
  });

  it('are listed if the trace ends in between', () => {
    const { notChecked } = followModel(tlc('term = <<0, 0, 0>>', ...steps.slice(0, 2)), mapping);
    expect(notChecked).toMatchObject([{ check: 'the last state of n2' }]);
  });

  it('must name nodes', () => {
    expect(() => followModel(trace, mapping.replace("'{1}' }", 'n9 }'))).toThrow('mapping:10:1: expected all or some');
  });
});

describe('a model that receives a message twice', () => {
  const answerWith = (line: string): string =>
    followModel('Grant\nGrant', `protocol: raft\nstart: tick n1 until candidate\nactions:\n  Grant: ${line} n1>n2`)
      .answer;

  it.each([
    ['deliver', 'diverges'],
    ['maybe deliver', 'conforms'],
    ['deliver-copy', 'conforms'],
  ])('with %s, it %s', (line, answer) => expect(answerWith(line)).toBe(answer));
});

it('a damaged trace is read or refused, and never crashes the reader', async () => {
  const traces = [
    rebootTrace((action) => `recorder = [pc |-> ${action}]`).replaceAll(/State (\d): .*/g, 'STATE_$1 == '),
    JSON.stringify({ '#meta': {}, states: [{ action: { '#tup': ['A'] }, x: { '#map': [[1, { '#set': [] }]] } }] }),
  ];
  const insertion = fc.constantFrom('', '\n', '<<', '}', '[', '1', 'null', 'null,', '"', 'STATE_1 ==\n');
  const property = fc.property(
    fc.constantFrom(...traces),
    fc.nat(400),
    fc.nat(12),
    insertion,
    (trace, at, length, text) => {
      const from = at % trace.length;
      try {
        readModelTrace(trace.slice(0, from) + text + trace.slice(from + length), 'x');
      } catch (error) {
        expect(error).toBeInstanceOf(UsageError);
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 3_000 });
});
