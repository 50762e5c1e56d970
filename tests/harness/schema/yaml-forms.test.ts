import { describe, expect, it } from 'vitest';
import { readRepro } from '../../../analysis/diagnosis/index.js';
import { readYamlScenario } from '../../../harness/index.js';

const head = 'name: mine\nsummary: Short.\nprotocol: raft\nnodes: 3\nuntil: 1s\n';
const crash = 'faults:\n  - &c { do: crash, target: n1, at: 100ms, for: 50ms }\n';
const read = (text: string): unknown => readYamlScenario(text, 'f.yaml');
const errors = (text: string): string => {
  try {
    read(text);
  } catch (error) {
    return (error as Error).message;
  }
  return 'none';
};

describe('handwritten YAML', () => {
  it('supports merge keys', () => {
    const struck = { do: 'crash', target: 'n1', at: 100_000, for: 50_000 };
    expect(read(`${head}${crash}  - { <<: *c, at: 500ms }\n  - { <<: [*c], target: n2 }\n`)).toMatchObject({
      faults: [struck, { ...struck, at: 500_000 }, { ...struck, target: 'n2' }],
    });
  });
  it.each([
    ['with CRLF line endings', (head + crash).replaceAll('\n', '\r\n')],
    ['with CR line endings', (head + crash).replaceAll('\n', '\r')],
    ['after a byte-order mark', `\uFEFF${head}`],
    ['with document markers', `---\n${head}...\n`],
    ['in version 1.1, where yes is a boolean', `%YAML 1.1\n---\n${head}survivable: yes\n`],
    ['with clocks: true', `${head}clocks: true\n`],
    ['with an anchor that is used 150 times', head + crash + '  - { <<: *c }\n'.repeat(150)],
  ])('is accepted %s', (_, text) => expect(errors(text)).toBe('none'));

  it.each([
    [
      'an undefined alias',
      `${head}${crash}  - { do: crash, target: n2, at: *other }\n`,
      'f.yaml:8:34: undefined alias *other: no anchor &other precedes it',
    ],
    [
      'a misspelt alias',
      `${head}network: { latency: &early 5ms, notice: *erly }\n`,
      'f.yaml:6:41: undefined alias *erly: no anchor &erly precedes it; did you mean *early?',
    ],
    ['merging a number', `${head}options: { <<: 5 }\n`, 'f.yaml:6:12: << can only merge mappings, as in <<: *name'],
    [
      'merging a mapping into itself',
      `${head}options: &o { <<: *o }\n`,
      'f.yaml:6:15: << merges a mapping into itself',
    ],
    ['an unknown tag', head.replace('nodes: 3', 'nodes: !int 3'), 'f.yaml:4:8: unknown tag !int; remove it'],
    [
      'no space after a colon',
      `${head}faults:\n  - {do:crash, target: n1, at: 1ms}\n`,
      'f.yaml:7:6: missing space after the colon in "do:crash"',
    ],
    [
      'a non-breaking space',
      `${head}network:\n  hold: false\n\u00a0\u00a0loss: 0.1\n`,
      'f.yaml:8:1: found a non-breaking space; replace it with an ordinary space',
    ],
    [
      'a non-breaking space in the first line',
      head.replace('name: ', 'name:\u00a0'),
      'f.yaml:1:6: found a non-breaking space; replace it with an ordinary space',
    ],
    [
      'a Markdown code fence',
      `\`\`\`yaml\n${head}\`\`\`\n`,
      'f.yaml:1:1: this line is a Markdown code fence; remove it',
    ],
    ['a // comment', `// mine\n${head}`, 'f.yaml:1:1: YAML comments start with #, not //'],
    ['yes', `${head}survivable: yes\n`, 'f.yaml:6:13: survivable: expected true or false, got "yes"'],
    [
      'a quoted number',
      head.replace('nodes: 3', 'nodes: "3"'),
      'f.yaml:4:8: nodes: expected a number or a list, got "3"',
    ],
    [
      'an error in aliased content, reported once',
      `${head}faults:\n  - &c { do: crash, target: n1, at: 1parsec }\n  - { <<: *c, target: n2 }\n`,
      'f.yaml:7:37: faults.0.at: expected a duration such as 150ms (units: us, µs, ms, s, m, min, h, d) or a mapping, got "1parsec"',
    ],
  ])('is rejected with its cause: %s', (_, text, message) => expect(errors(text)).toBe(message));

  it('behaves the same in a repro', () => {
    const repro = 'format: splitbrain-repro\nversion: 1\nscenario: raft/happy-path\nseed: "1"\n';
    const { faults } = readRepro(`${repro}${crash}  - { <<: *c, at: 500ms }\n`, 'r.yaml');
    expect(faults?.map(({ at }) => at)).toEqual([100_000, 500_000]);
    expect(() => readRepro(`${repro}property: *p\n`, 'r.yaml')).toThrow('r.yaml:5:11: undefined alias *p');
  });
});
