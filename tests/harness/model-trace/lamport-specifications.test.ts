import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { followModel } from '../../../harness/model-trace/follow-model.js';
import { paxosSpecification } from '../../../harness/model-trace/specifications/paxos.js';
import { twoPhaseSpecification } from '../../../harness/model-trace/specifications/two-phase.js';
import { perServer, traceOf, type Change, type Server } from './traces.js';

describe('TwoPhase.tla', () => {
  const initial = { rmState: perServer('working'), tmState: 'init', tmPrepared: new Set<Server>() };
  type Step = Change<typeof initial>;
  const rm =
    (server: Server, to: string): Step =>
    (state) =>
      (state.rmState[server] = to);
  const receive =
    (server: Server): Step =>
    (state) =>
      state.tmPrepared.add(server);
  const decide =
    (decision: string): Step =>
    (state) =>
      (state.tmState = decision);
  const follow = (...steps: Step[]) => followModel(traceOf(initial, steps), twoPhaseSpecification);
  const allPrepare = (['s1', 's2', 's3'] as const).flatMap((server) => [rm(server, 'prepared'), receive(server)]);

  it.each([
    ['a commit', [...allPrepare, decide('committed'), rm('s2', 'committed')]],
    ['an abort after all votes', [...allPrepare, decide('aborted'), rm('s2', 'aborted')]],
    ['a vote after the abort', [rm('s1', 'aborted'), decide('aborted'), rm('s2', 'prepared'), rm('s2', 'aborted')]],
  ])('conforms with %s', (_, steps) => expect(follow(...steps).answer).toBe('conforms'));

  it('diverges from a commit without all votes', () => {
    expect(follow(...allPrepare.slice(0, 4), decide('committed')).departure).toMatchObject({
      action: 'TMCommit',
      differences: ['tmState of tm is init; in the model: committed'],
    });
  });

  it('lists a step that changes nothing and has no known name', () => {
    expect(follow(() => undefined).notChecked).toContainEqual(expect.objectContaining({ check: 'step 1' }));
  });

  it("reads the names of Quint's translation", () => {
    const variant = (tag: string) => ({ tag, value: { '#tup': [] } });
    const state = (action: string, rm1: string, tm: string) => ({
      'mbt::actionTaken': action,
      'main::commit::RM::states': { '#map': [['rm1', variant(rm1)]] },
      'main::commit::TM::state': variant(tm),
      'main::commit::TM::preparedRMs': { '#set': [] },
    });
    const aborted = state('RM::abort', 'Aborted', 'TMAborted');
    const states = [
      state('init', 'Working', 'Init'),
      state('TM::decideOnAbort', 'Working', 'TMAborted'),
      aborted,
      aborted,
    ];
    const { answer, checked, notChecked } = followModel(JSON.stringify({ states }), twoPhaseSpecification);
    expect({ answer, checked }).toEqual({ answer: 'conforms', checked: ['rmState', 'tmState', 'tmPrepared'] });
    expect(notChecked).toMatchObject([{ check: 'tmPrepared after the decision' }]);
  });
});

describe('Paxos.tla', () => {
  const initial = { maxBal: perServer(-1), maxVBal: perServer(-1), maxVal: perServer('None'), msgs: new Set<object>() };
  type Step = Change<typeof initial>;
  const phase1 = (bal: number, ...acceptors: Server[]): Step[] => [
    ({ msgs }) => msgs.add({ type: '1a', bal }),
    ...acceptors.map((acc): Step => ({ msgs, maxBal, maxVBal, maxVal }) => {
      maxBal[acc] = bal;
      msgs.add({ type: '1b', acc, bal, mbal: maxVBal[acc], mval: maxVal[acc] });
    }),
  ];
  const phase2 = (bal: number, val: string, ...acceptors: Server[]): Step[] => [
    ({ msgs }) => msgs.add({ type: '2a', bal, val }),
    ...acceptors.map((acc): Step => ({ msgs, maxBal, maxVBal, maxVal }) => {
      maxBal[acc] = bal;
      maxVBal[acc] = bal;
      maxVal[acc] = val;
      msgs.add({ type: '2b', acc, bal, val });
    }),
  ];
  const follow = (steps: Step[][], bug?: string) =>
    followModel(traceOf(initial, steps.flat()), paxosSpecification, bug === undefined ? {} : { bug });
  const chooseA = [phase1(0, 's1', 's2'), phase2(0, 'A', 's1', 's2')];

  it('conforms if a later ballot adopts the vote, which a planted bug does not', () => {
    const steps = [...chooseA, phase1(7, 's2', 's3'), phase2(7, 'A', 's3')];
    expect(follow(steps).answer).toBe('conforms');
    expect(follow(steps, 'keeps-own-value').departure).toMatchObject({ action: 'Phase2a(7, A)' });
  });

  it('conforms if a lower ballot starts later, and with more ballots than nodes', () => {
    expect(follow([phase1(9, 's1'), phase1(4, 's2', 's3'), phase2(4, 'B', 's2')]).answer).toBe('conforms');
    const later = [1, 2, 3, 4].flatMap((bal) => [phase1(bal, 's1', 's3'), phase2(bal, 'A', 's3')]);
    expect(follow([...chooseA, ...later]).answer).toBe('conforms');
  });

  it('names the limit if more ballots wait for their proposal than there are nodes', () => {
    const ballots = [0, 1, 2, 3];
    const steps = [...ballots.map((bal) => phase1(bal, 's1', 's2')), ...ballots.map((bal) => phase2(bal, 'A'))];
    expect(follow(steps).departure!.limit).toContain('one ballot at a time');
  });

  const example = readFileSync(new URL('../../../examples/models/paxos-ignores-votes.out', import.meta.url), 'utf8');

  it("reproduces the example's counterexample only with the bug", () => {
    expect(followModel(example, paxosSpecification, { bug: 'keeps-own-value' }).answer).toBe('reproduced');
    const { answer, departure } = followModel(example, paxosSpecification);
    expect({ answer, limit: departure!.limit }).toEqual({ answer: 'diverges' });
  });

  it('refuses the trace of another specification', () => {
    expect(() => followModel(example, twoPhaseSpecification)).toThrow('it has no variable rmState');
    expect(() => followModel('Phase1a(1)', paxosSpecification)).toThrow('it has no states');
    expect(() => followModel(example.replace('"1a"', '"3a"'), paxosSpecification)).toThrow('state 2: msgs.0');
  });

  it('answers or refuses if a value is damaged, and never crashes', async () => {
    const values = [...example.matchAll(/(?<=(?::>|\|->) )[\w"-]+/g)];
    const replacement = fc.constantFrom('-1', '0', '5', 'a1', 'a9', '"2a"', '"2b"', '{}');
    const property = fc.property(fc.constantFrom(...values), replacement, ({ index, 0: old }, text) => {
      try {
        followModel(example.slice(0, index) + text + example.slice(index + old.length), paxosSpecification);
      } catch (error) {
        expect(error).toBeInstanceOf(UsageError);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });
});
