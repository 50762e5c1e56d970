import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readYamlScenario, ScenarioFileError, withSettings, type Scenario } from '../../../harness/index.js';
import { catalogue } from '../../../scenarios/index.js';
import { nearest } from '../../../harness/nearest.js';
import { UsageError } from '../../../engine/index.js';
import { NIGHTLY } from '../../optional.js';

const good = `name: mine
summary: A leader crashes.
protocol: raft
nodes: 5
until: 5s
network:
  loss: 0.01
  latency: {uniform: [1ms, 10ms]}
clients: {count: 2, operations: [{request: read}, {request: write, weight: 2}]}
faults:
  - {do: crash, target: leader, at: 1s, for: 500ms}
check: {consistency: linearizable, model: kv}
`;

function problem(text: string): string {
  try {
    readYamlScenario(text, 'f.yaml');
  } catch (error) {
    if (error instanceof ScenarioFileError) return error.message;
    throw error;
  }
  return 'none';
}

const changed = (from: string, to: string): string => good.replace(from, to);

describe('a YAML scenario', () => {
  it('is parsed', () => expect(problem(good)).toBe('none'));

  it.each([
    [
      'an unknown protocol',
      changed('raft', 'rft'),
      'f.yaml:3:11: protocol: unknown protocol "rft"; did you mean raft?',
    ],
    ['an unknown key', changed('until:', 'untill:'), 'f.yaml:5:1: untill: unknown key "untill"; did you mean until?'],
    [
      'an unknown nested key',
      changed('loss:', 'los:'),
      'f.yaml:7:3: network.los: unknown key "los"; did you mean loss?',
    ],
    ['an unknown unit', changed('5s', '5parsec'), 'f.yaml:5:8: until: expected a duration such as 150ms'],
    ['a wrong type', changed('nodes: 5', 'nodes: five'), 'f.yaml:4:8: nodes: expected a number or a list, got "five"'],
    ['a value out of range', changed('0.01', '1.5'), 'f.yaml:7:9: network.loss: expected at most 1, got 1.5'],
    ['an unknown fault', changed('do: crash', 'do: crahs'), 'f.yaml:11:10: faults.0.do: expected one of '],
    [
      'an unknown distribution',
      changed('uniform', 'unifrom'),
      'f.yaml:8:13: network.latency.unifrom: unknown key "unifrom"; did you mean uniform?',
    ],
    [
      'an unknown request',
      changed('request: read', 'request: reed'),
      'f.yaml:9:44: clients.operations.0.request: unknown request "reed"',
    ],
    [
      'an unknown request in leaveOut',
      changed('model: kv', 'model: kv, leaveOut: [raed]'),
      'f.yaml:12:58: check.leaveOut.0: unknown request "raed"',
    ],
    ['an unknown model', changed('model: kv', 'model: kw'), "f.yaml:12:43: check.model: unknown model 'kw'"],
    [
      'an invalid option value',
      `${good}options: {preVote: yes please}\n`,
      'f.yaml:13:20: options.preVote: expected true or false, got "yes please"',
    ],
    [
      'an unknown option',
      `${good}options: {prevote: true}\n`,
      'f.yaml:13:11: options.prevote: unknown option "prevote"',
    ],
    ['no protocol', changed('protocol: raft\n', ''), 'f.yaml:1:1: protocol: required field is missing'],
    ['a duplicate key', `${good}nodes: 3\n`, 'f.yaml:13:1: duplicate key "nodes"'],
    ['tabs', changed('  loss', '\tloss'), 'f.yaml:7:1: this line is indented with a tab'],
    ['two documents', `${good}---\nname: x\n`, 'f.yaml:13:1: expected one YAML document, but a second one starts here'],
    ['a list', '- 1\n', 'f.yaml:1:1: expected a mapping'],
    ['nothing', '', 'f.yaml:1:1: expected a mapping (name, protocol, nodes, until, …), got nothing'],
    [
      'deeply nested brackets',
      `${good}options: ${'['.repeat(5_000)}`,
      'f.yaml:13:210: brackets are nested more than 200 levels deep',
    ],
    ['itself', `${good}options: &o {preVote: *o}\n`, 'f.yaml:13:'],
    [
      'a __proto__ key',
      `${good}options: {__proto__: 1}\n`,
      'f.yaml:13:22: options.__proto__: the key "__proto__" is not allowed',
    ],
    ['a NaN', changed('0.01', '.nan'), 'f.yaml:7:9: network.loss: expected a number, got NaN'],
  ])('with %s is rejected with its position', (_, text, message) => {
    expect(problem(text)).toContain(message);
  });

  it('reports all problems in file order', () => {
    const text = changed('nodes: 5', 'nodes: five').replace('0.01', '7').replace('raft', 'raft # x');
    expect(
      problem(text)
        .split('\n')
        .map((line) => /^f\.yaml:(\d+):/.exec(line)?.[1]),
    ).toEqual(['4', '7']);
  });

  it('limits alias expansion', () => {
    const levels = Array.from({ length: 12 }, (_, i) => `b${i + 1}: &b${i + 1} [${Array(9).fill(`*b${i}`).join()}]`);
    expect(problem(`b0: &b0 [x]\n${levels.join('\n')}\n`)).toContain('aliases expand to too much data');
  });

  it('reports a position for every error, however the text is mutated', async () => {
    const strange = fc.constantFrom(
      '[',
      '{',
      '"',
      '\t',
      '&a ',
      '*a',
      '!!js ',
      '|',
      '- ',
      ': ',
      '\n',
      '1e999',
      '0x',
      '\u0000',
      '? ',
      '---\n',
      '%',
      '<<: ',
    );
    const edits = fc.record({ at: fc.nat(good.length), cut: fc.nat(20), put: fc.oneof(strange, fc.string()) });
    await fc.assert(
      fc.property(fc.array(edits, { minLength: 1, maxLength: 4 }), (changes) => {
        const text = changes.reduce((old, { at, cut, put }) => old.slice(0, at) + put + old.slice(at + cut), good);
        const found = problem(text);
        if (found !== 'none') for (const line of found.split('\n')) expect(line).toMatch(/^f\.yaml:\d+:\d+: ./);
      }),
      { seed: 1, numRuns: 400 },
    );
  });

  it('suggests truncation if the file ends in the middle of a value', () => {
    const cut = 'name: mine\nfaults:\n  - { do: crash, target: n1, at: 5';
    expect(() => readYamlScenario(cut, 'mine.yaml')).toThrow(
      expect.objectContaining({ hint: 'the error is at the end of the file; is the file truncated?' }),
    );
    expect(() => readYamlScenario(`${cut}\nmore: 1\n`, 'mine.yaml')).toThrow(
      expect.objectContaining({ hint: undefined }),
    );
  });
  it('is either parsed or rejected with a position when truncated at any point', () => {
    for (let length = 0; length < good.length; length += 3) {
      expect(problem(good.slice(0, length))).toMatch(/^(none|f\.yaml:\d+:\d+: )/);
    }
  });
});

describe('--set', () => {
  const scenario = catalogue.find(({ name }) => name === 'raft/leader-crash') as Scenario;
  it.each([
    ['netwrk.loss', '0.1', /unknown key "netwrk"; did you mean network\?/],
    ['network.loss', 'much', /network\.loss: expected a number, got "much"/],
    ['clients.operations.0.weight', '0', /weight: expected more than 0, got 0/],
    ['faults.9.at', '1s', /cannot set "faults\.9\.at": expected a list index below 3, got "9"/],
    ['name.x', '1', /cannot set "name\.x": the parent of "x" is not a mapping or a list/],
    ['__proto__.x', '1', /cannot set "__proto__\.x": "__proto__" is not a valid key/],
    ['until', '-1s', /expected a non-negative duration/],
    ['options.preVote', '1', /options\.preVote: expected true or false, got 1/],
  ])('%s=%s is rejected', (path, value, message) => {
    expect(() => withSettings(scenario, { [path]: value })).toThrow(message);
  });
  it('throws only UsageError', NIGHTLY, async () => {
    const part = fc.oneof(
      fc.constantFrom('network', 'loss', 'faults', '0', 'clients', 'constructor', 'options', 'nodes'),
      fc.string(),
    );
    await fc.assert(
      fc.property(fc.array(part, { minLength: 1, maxLength: 4 }), fc.oneof(fc.string(), fc.json()), (path, value) => {
        try {
          withSettings(scenario, { [path.join('.')]: value });
        } catch (error) {
          expect(error).toBeInstanceOf(UsageError);
        }
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});

describe('the hint for an unknown name', () => {
  it.each([
    ['rft', ['raft', 'paxos'], 'did you mean raft?'],
    ['leader-crash', ['raft/leader-crash', 'raft/pre-vote'], 'did you mean raft/leader-crash?'],
    ['zzzzzzzz', ['raft', 'paxos'], 'available: raft, paxos'],
    ['x', [], 'none are defined'],
    ['zzzzzzzz', [...'abcdefghijklmnop'], 'available: a, b, c, d, e, f, g, h, i, j, k, l, m, n, and 2 more'],
  ])('such as %s', (name, known, hint) => expect(nearest(name, known)).toBe(hint));
});
