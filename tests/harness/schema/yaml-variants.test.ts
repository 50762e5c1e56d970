import { describe, expect, it } from 'vitest';
import { readYamlScenario } from '../../../harness/index.js';

const PLAIN = `name: mine
summary: "Two clients: one crash"
protocol: raft
nodes: 3
until: 2500ms
survivable: true
network:
  loss: 0.01
clients:
  count: 2
  operations: [{ request: read }, { request: write }]
script:
  - { at: 600ms, client: c1, request: write, args: { key: x, value: 1 } }
faults:
  - &crash { do: crash, target: n1, at: 500ms, for: 50ms }
  - { <<: *crash, target: n2 }
`;
/** Returns the parsed scenario, which does not depend on how the YAML is formatted. */
const understood = (yaml: string): object => ({ ...readYamlScenario(yaml, 'f.yaml'), input: null });

/** Replaces a substring, which must be present. */
const put =
  (old: string, text: string) =>
  (yaml: string): string =>
    yaml.replace(old, () => text);
const eachLine = (change: (line: string) => string) => (yaml: string) =>
  yaml.trimEnd().split('\n').map(change).join('\n');

describe('a scenario parses identically', () => {
  it.each<[string, (yaml: string) => string]>([
    ['with CRLF line endings', (yaml) => yaml.replaceAll('\n', '\r\n')],
    ['with CR line endings', (yaml) => yaml.replaceAll('\n', '\r')],
    ['after a byte-order mark', (yaml) => `\ufeff${yaml}`],
    ['with a byte-order mark and CRLF line endings', (yaml) => `\ufeff${yaml.replaceAll('\n', '\r\n')}`],
    ['without a final newline', (yaml) => yaml.trimEnd()],
    ['with empty lines at both ends', (yaml) => `\n\n${yaml}\n\n`],
    ['with an empty line after each line', eachLine((line) => `${line}\n`)],
    ['with trailing spaces', eachLine((line) => `${line}  `)],
    ['with trailing tabs', eachLine((line) => `${line}\t`)],
    ['with a comment after each line', eachLine((line) => `${line} # so`)],
    ['with a comment before each line', eachLine((line) => `# so\n${line}`)],
    ['with document markers', (yaml) => `---\n${yaml}...\n`],
    ['after a directive', (yaml) => `%YAML 1.2\n---\n${yaml}`],
    ['with every line indented', eachLine((line) => `  ${line}`)],
    ['with deeper indentation', (yaml) => yaml.replaceAll('\n  ', '\n      ')],
    ['with unindented lists', (yaml) => yaml.replaceAll('\n  - ', '\n- ')],
    ['with keys in quotes', eachLine((line) => line.replace(/^(\w+):/, '"$1":'))],
    ['with extra spaces after colons', (yaml) => yaml.replaceAll(/(?<=^ *\w+:) /gm, '   ')],
    ['with spaces before colons', eachLine((line) => line.replace(/^(\w+):/, '$1 :'))],
    ['with its last field first', (yaml) => `until: 2500ms\n${yaml.replace('until: 2500ms\n', '')}`],
    ['with a time in other units', put('2500ms', '2.5s')],
    ['with a time in quotes', put('2500ms', "'2500ms'")],
    ['with a number without its leading zero', put('0.01', '.01')],
    ['with a number in exponent notation', put('0.01', '1E-02')],
    ['with an integer written as a decimal', put('nodes: 3', 'nodes: 3.0')],
    ['with True', put('true', 'True')],
    ['with TRUE', put('true', 'TRUE')],
    ['with a single-quoted string', put('"Two clients: one crash"', "'Two clients: one crash'")],
    ['with a folded string', put('"Two clients: one crash"', '>-\n  Two clients:\n  one crash')],
    ['with a Unicode escape', put('crash"', '\\u0063rash"')],
    ['with a list over several lines', put('[{ request: read }, ', '[\n    { request: read },\n    ')],
    ['with trailing commas', put('{ request: write }]', '{ request: write, },]')],
    ['without spaces inside braces', put('{ request: read }', '{request: read}')],
    ['with block mappings', put('- { <<: *crash, target: n2 }', '- <<: *crash\n    target: n2')],
    ['with the alias expanded', put('<<: *crash,', 'do: crash, at: 500ms, for: 50ms,')],
    ['with a renamed anchor', (yaml) => yaml.replaceAll('crash {', 'a-1 {').replace('*crash', '*a-1')],
    ['as JSON', () => JSON.stringify(written(PLAIN))],
    [
      'as multi-line JSON with a byte-order mark and CRLF',
      () => `\ufeff${JSON.stringify(written(PLAIN), null, '\t').replaceAll('\n', '\r\n')}`,
    ],
  ])('%s', (_, variant) => {
    const yaml = variant(PLAIN);
    expect(yaml).not.toBe(PLAIN);
    expect(understood(yaml)).toEqual(understood(PLAIN));
  });
});

/** Returns the scenario above as a plain object. */
function written(yaml: string): object {
  expect(yaml).toContain('Two clients');
  return {
    name: 'mine',
    summary: 'Two clients: one crash',
    protocol: 'raft',
    nodes: 3,
    until: '2500ms',
    survivable: true,
    network: { loss: 0.01 },
    clients: { count: 2, operations: [{ request: 'read' }, { request: 'write' }] },
    script: [{ at: '600ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 } }],
    faults: ['n1', 'n2'].map((target) => ({ do: 'crash', target, at: '500ms', for: '50ms' })),
  };
}

describe('a scenario is rejected with the position and cause', () => {
  it.each<[string, (yaml: string) => string, RegExp]>([
    ['a decimal comma', put('0.01', '0,01'), /f\.yaml:8:9: network\.loss: expected a number, got "0,01"/],
    ['a time with a decimal comma', put('2500ms', '2,5s'), /f\.yaml:5:8: until: expected a duration/],
    ['a number with its unit', put('nodes: 3', 'nodes: 3 nodes'), /f\.yaml:4:8: nodes: expected a number or a list/],
    ['a key in capitals', put('nodes:', 'Nodes:'), /f\.yaml:4:1: Nodes: unknown key "Nodes"/],
    ['a protocol in capitals', put('raft', 'Raft'), /f\.yaml:3:11: .*did you mean raft\?/],
    ['curly quotes', put('name: mine', 'name: “mine”'), /f\.yaml:1:7: name: /],
    ['a key without its value', put('"Two clients: one crash"', ''), /f\.yaml:2:1: summary: expected a string/],
    ['a tab before a key', put('  loss', '\tloss'), /f\.yaml:8:1: this line is indented with a tab/],
    ['a duplicate key', (yaml) => `${yaml}nodes: 5\n`, /f\.yaml:17:1: duplicate key "nodes"/],
    ['nothing', () => '', /f\.yaml:1:1: expected a mapping/],
    ['only comments', () => '# mine\n', /f\.yaml:1:1: expected a mapping/],
    [
      'two documents',
      (yaml) => `${yaml}---\n${yaml}`,
      /f\.yaml:17:1: expected one YAML document, but a second one starts here/,
    ],
  ])('%s', (_, variant, message) => {
    expect(() => readYamlScenario(variant(PLAIN), 'f.yaml')).toThrow(message);
  });
});
