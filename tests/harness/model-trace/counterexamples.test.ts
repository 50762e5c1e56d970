import { describe, expect, it } from 'vitest';
import { followModel, type Followed } from '../../../harness/model-trace/follow-model.js';
import { readItfValue } from '../../../harness/model-trace/model-value.js';
import { AT, tlc } from './traces.js';

const MAPPING = 'protocol: raft\nactions: { Stand: "tick {1} until candidate" }\nstate: { term: currentTerm }\n';
const STATES = tlc('term = <<0, 0, 0>>', ['Stand(2)', 'term = <<0, 1, 0>>']);
const LOOP = 'the step back to an earlier state';
const TEMPORAL = "the model's temporal property";

function follow(trace: string, traceFile = 'trace'): Followed {
  return followModel(trace, MAPPING, { traceFile });
}

function expectCounterexample(
  { answer, undecided, isCounterexample, notChecked }: Followed,
  ...checks: string[]
): void {
  expect(undecided).toContain('its failure is not reproduced');
  expect({ answer, isCounterexample }).toEqual({ answer: 'conforms', isCounterexample: true });
  expect(notChecked.map(({ check }) => check)).toEqual(checks);
}

function expectOrdinaryTrace({ answer, isCounterexample }: Followed): void {
  expect({ answer, isCounterexample }).toEqual({ answer: 'conforms', isCounterexample: undefined });
}

describe('an error trace of TLC is a counterexample', () => {
  describe.each([
    ['Invariant Safe is violated.', 'Safe'],
    ['Invariant is violated.', "the model's invariant"],
    ['Action property Monotonic is violated.', 'Monotonic'],
    [`Action property ${AT} is violated.`, AT],
    ['Deadlock reached.', 'deadlock'],
    ['Temporal properties were violated.', TEMPORAL],
    ['Temporal property Live was violated.', 'Live'],
    ['Temporal properties Live and Fair were violated.', 'Live and Fair'],
    ['The first argument of Assert evaluated to FALSE; the second argument was:\n"no"', "the model's assertion"],
    ['The behavior up to this point is:', "the model's error"],
    ['The following behavior constitutes a counter-example:', TEMPORAL],
  ])('after "%s"', (message, check) => {
    it('as plain text', () => expectCounterexample(follow(`Error: ${message}\n${STATES}`), check));

    it('with -tool, on Windows', () => {
      const wrapped = `@!@!@STARTMSG 1000:1 @!@!@\n${message}\n@!@!@ENDMSG 1000 @!@!@\n${STATES}`;
      expectCounterexample(follow(wrapped.replaceAll('\n', '\r\n')), check);
    });
  });

  it.each(['Invariant', 'Property'])('if the initial state violates the %s', (kind) => {
    expectCounterexample(follow(`Error: ${kind} P is violated by the initial state:\nterm = <<0, 0, 0>>\n`), 'P');
  });

  it('if only its end shows that', () => {
    expectCounterexample(follow(`${STATES}State 3: Stuttering\n`), TEMPORAL);
    expectCounterexample(follow(`${STATES}Back to state 1: <Reset ${AT}>\n`), TEMPORAL, LOOP);
  });

  it('of the first error, and not of a later one', () => {
    const output = `Error: Deadlock reached.\n${STATES}Error: Invariant Safe is violated.\n${STATES}`;
    expectCounterexample(follow(output), 'deadlock', '1 of 2 error traces');
  });

  it('in a trace module too', () => {
    const states = 'trace ==\n<<([term |-> <<0, 0, 0>>]), ([term |-> <<0, 1, 0>>])>>\n----';
    expectCounterexample(follow(`_inv ==\n  ~(TRUE)\n${states}`), "the model's error");
    expectCounterexample(follow(`_prop ==\n  ~<>[](TRUE)\n${states}`), TEMPORAL);
    expectCounterexample(follow(`CONSTANTS _TTraceLassoStart\n_prop ==\n  ~(TRUE)\n${states}`), TEMPORAL, LOOP);
  });

  it('in a trace module that does not restate the error', () => {
    const module = '---- MODULE M_TETrace ----\ntrace ==\n<<([term |-> <<0, 0, 0>>]), ([term |-> <<0, 1, 0>>])>>\n----';
    expectCounterexample(follow(module), "the model's error");
    expectCounterexample(follow(`CONSTANTS _TTraceLassoStart\n${module}`), TEMPORAL, LOOP);
  });

  it('unlike a file of the simulator', () => {
    expectOrdinaryTrace(follow('STATE_1 ==\nterm = <<0, 0, 0>>\n\nSTATE_2 ==\nterm = <<0, 1, 0>>\n'));
  });
});

describe('an ITF trace', () => {
  const itf = (fields: object): string =>
    JSON.stringify({ ...fields, states: [{ term: [0, 0, 0] }, { term: [0, 1, 0] }] });

  it.each([0, 1])('is a counterexample if it loops back to state %i', (loop) => {
    expectCounterexample(follow(itf({ loop })), TEMPORAL, LOOP);
  });

  it('lists its loop, even if the model checker has passed it', () => {
    const followed = follow(itf({ '#meta': { status: 'ok' }, loop: 0 }));
    expectOrdinaryTrace(followed);
    expect(followed.notChecked).toMatchObject([{ check: LOOP }]);
  });

  it.each([2, -1, 0.5, 'first'])('is refused if its loop is %j', (loop) => {
    const message = `trace: loop is ${JSON.stringify(loop)}; expected the index of a state, from 0 to 1`;
    expect(() => follow(itf({ loop }))).toThrow(message);
  });

  it("is a counterexample if one of Quint's tests has failed", () => {
    expectCounterexample(follow(itf({ '#meta': { status: 'failed' } })), "the model's assertion");
    expectOrdinaryTrace(follow(itf({ '#meta': { status: 'passed' }, loop: null })));
  });

  it('of Apalache is a counterexample, unless it has the name of an example', () => {
    expectCounterexample(follow(itf({}), 'out/violation1.itf.json'), "the model's error");
    const ofApalache = itf({ '#meta': { description: 'Created by Apalache on a Thursday' } });
    expectCounterexample(follow(ofApalache, 'verify.itf.json'), "the model's error");
    expectOrdinaryTrace(follow(ofApalache, 'violation/example1.itf.json'));
  });

  it.each([{}, { '#tup': [] }, { tag: 'UNIT' }, 'U_OF_UNIT'])('may write a variant without a value as %j', (value) => {
    expect(readItfValue({ tag: 'Working', value })).toBe('Working');
    expect(readItfValue({ tag: 'None', value })).toBeNull();
  });

  it.each([[{ '#set': [] }], [{ '#map': [] }], [[]]])('keeps the value %j of a variant', (value) => {
    expect(readItfValue({ tag: 'Votes', value })).toEqual({ tag: 'Votes', value: readItfValue(value) });
  });
});
