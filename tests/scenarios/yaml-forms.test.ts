import { describe, expect, it } from 'vitest';
import { readRepro } from '../../search/index.js';
import { readYamlScenario } from '../../scenarios/index.js';

const head = 'name: mine\nsummary: Short.\nprotocol: raft\nnodes: 3\nuntil: 1s\n';
const crash = 'faults:\n  - &c { do: crash, whom: n1, at: 100ms, for: 50ms }\n';
const read = (text: string): unknown => readYamlScenario(text, 'f.yaml');
const errors = (text: string): string => {
  try {
    read(text);
  } catch (error) {
    return (error as Error).message;
  }
  return 'none';
};

describe('YAML as people write it', () => {
  it('has merge keys', () => {
    const struck = { do: 'crash', whom: 'n1', at: 100_000, for: 50_000 };
    expect(read(`${head}${crash}  - { <<: *c, at: 500ms }\n  - { <<: [*c], whom: n2 }\n`)).toMatchObject({
      faults: [struck, { ...struck, at: 500_000 }, { ...struck, whom: 'n2' }],
    });
  });
  it.each([
    ['in Windows line ends', (head + crash).replaceAll('\n', '\r\n')],
    ['with a carriage return alone', (head + crash).replaceAll('\n', '\r')],
    ['after a byte-order mark', `\uFEFF${head}`],
    ['between marks of a document', `---\n${head}...\n`],
    ['of version 1.1, with its yes', `%YAML 1.1\n---\n${head}survivable: yes\n`],
    ['with true clocks', `${head}clocks: true\n`],
    ['with an anchor that is used 150 times', head + crash + '  - { <<: *c }\n'.repeat(150)],
  ])('is read %s', (_, text) => expect(errors(text)).toBe('none'));

  it.each([
    [
      'an alias of nothing',
      `${head}${crash}  - { do: crash, whom: n2, at: *other }\n`,
      'f.yaml:8:32: *other stands for nothing: no &other comes before it',
    ],
    [
      'an alias that is misspelt',
      `${head}network: { latency: &early 5ms, notice: *erly }\n`,
      'f.yaml:6:41: *erly stands for nothing: no &erly comes before it; did you mean *early?',
    ],
    ['a merge of a number', `${head}options: { <<: 5 }\n`, 'f.yaml:6:12: << merges mappings, such as <<: *name'],
    ['a merge of itself', `${head}options: &o { <<: *o }\n`, 'f.yaml:6:15: << merges a mapping into itself'],
    ['an unknown tag', head.replace('nodes: 3', 'nodes: !int 3'), 'f.yaml:4:8: unknown tag !int (leave it out)'],
    [
      'no space after a colon',
      `${head}faults:\n  - {do:crash, whom: n1, at: 1ms}\n`,
      'f.yaml:7:6: a space is missing after the colon of "do:crash"',
    ],
    [
      'a no-break space',
      `${head}network:\n  hold: false\n\u00a0\u00a0loss: 0.1\n`,
      'f.yaml:8:1: a no-break space stands here (YAML wants plain ones)',
    ],
    [
      'a no-break space in the first line',
      head.replace('name: ', 'name:\u00a0'),
      'f.yaml:1:6: a no-break space stands here (YAML wants plain ones)',
    ],
    [
      'a fence of Markdown',
      `\`\`\`yaml\n${head}\`\`\`\n`,
      'f.yaml:1:1: a fence of Markdown stands here (leave the line out)',
    ],
    ['a comment of another language', `// mine\n${head}`, 'f.yaml:1:1: a comment begins with # here, and not with //'],
    ['yes', `${head}survivable: yes\n`, 'f.yaml:6:13: survivable: true or false was expected, found "yes"'],
    [
      'a quoted number',
      head.replace('nodes: 3', 'nodes: "3"'),
      'f.yaml:4:8: nodes: a number or a list was expected, found "3"',
    ],
    [
      'a mistake that aliases repeat, once',
      `${head}faults:\n  - &c { do: crash, whom: n1, at: 1parsec }\n  - { <<: *c, whom: n2 }\n`,
      'f.yaml:7:35: faults.0.at: a duration such as 150ms (units: us, µs, ms, s, m, min, h, d) was expected, found "1parsec"',
    ],
  ])('is refused with its cause: %s', (_, text, message) => expect(errors(text)).toBe(message));

  it('is the same in a repro', () => {
    const repro = 'format: splitbrain-repro\nversion: 1\nscenario: raft/happy-path\nseed: "1"\n';
    const { faults } = readRepro(`${repro}${crash}  - { <<: *c, at: 500ms }\n`, 'r.yaml');
    expect(faults?.map(({ at }) => at)).toEqual([100_000, 500_000]);
    expect(() => readRepro(`${repro}property: *p\n`, 'r.yaml')).toThrow('r.yaml:5:11: *p stands for nothing');
  });
});
