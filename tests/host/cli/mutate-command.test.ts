import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { MutateReport } from '../../../analysis/report/json/mutate-report.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

/**
 * A protocol in which n1 counts to 9 and broadcasts each number, and receivers keep the largest. The comparison is in a
 * separate file.
 */
const rule = `export const isNewer = (told, known) => told > known;\n`;

const scenario = (more = ''): string => `import { defineProtocol, invariant } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';
import { isNewer } from './rule.js';

const neverFalls = invariant()({
  name: 'Never Falls',
  says: 'A node never goes back to a smaller number.',
  memory: () => new Map(),
  afterStep(memory, node) {
    const before = memory.get(node.id) ?? 0;
    memory.set(node.id, node.durable.known);
    return isNewer(before, node.durable.known) ? 'it fell' : null;
  },
  atEnd: (_, { nodes }) => (nodes.some((node) => node.durable.known !== 9) ? 'a node does not know' : null),
});

const gossip = defineProtocol({
  name: 'gossip',
  source: 'a test',
  summary: 'n1 counts to 9',
  durable: () => ({ known: 0 }),
  volatile: () => ({ waiting: [] }),
  onStart(node) {
    node.setTimer('tick', 10_000);
  },
  onMessage: {
    Tell(node, { told }) {
      if (!isNewer(told, node.durable.known)) return;
      node.durable.known = told;
      node.volatile.waiting.push(told);
      if (told > 100) node.halt('too much');
      if (told > 100 && node.id === 'n2') node.cancelTimer('tick');
    },
  },
  onTimer: {
    tick(node) {
      ${more}
      if (node.id === 'n1' && node.durable.known < 9) node.durable.known += 1;
      while (node.volatile.waiting.length > 0) node.volatile.waiting.shift();
      node.mark(node.durable.known + 1 > 5 ? 'half' : 'little');
      node.broadcast({ type: 'Tell', told: node.durable.known });
      node.setTimer('tick', 10_000);
    },
  },
  onRequest: {},
  invariants: [neverFalls],
});

export const counting = defineScenario({ protocol: gossip, name: 'gossip', summary: 'No faults', nodes: 3, until: '200ms', swarm: { strategies: 'as-written' } });
`;

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('package.json', '{ "type": "module" }');
  place.write('js/rule.js', rule);
  place.write('js/scenario.js', scenario());
});
afterAll(() => place.remove());

async function reportOf(...argv: readonly string[]): Promise<MutateReport & { readonly status: number | null }> {
  const { status, stdout, stderr } = await place.run(['mutate', ...argv, '--workers', '1', '--json']);
  expect(stderr).toBe('');
  return { status, ...(JSON.parse(stdout) as MutateReport) };
}

const summaryOf = ({ mutants }: MutateReport): string[] =>
  mutants.map(({ file, line, fate, from, to }) => `${file}:${line} ${fate}: ${from} → ${to}`);

describe('mutate', () => {
  it('reports the result for each mutant in handler code, and for no other code', async () => {
    const report = await reportOf('js/scenario.js');
    expect(summaryOf(report)).toMatchInlineSnapshot(`
      [
        "js/scenario.js:24 killed: node.setTimer('tick', 10_000) → ",
        "js/scenario.js:28 killed: !isNewer(told, node.durable.known) → isNewer(told, node.durable.known)",
        "js/scenario.js:28 killed: !isNewer(told, node.durable.known) → false",
        "js/scenario.js:29 killed: node.durable.known = told → ",
        "js/scenario.js:30 without-effect: node.volatile.waiting.push(told) → ",
        "js/scenario.js:31 killed: told > 100 → !(told > 100)",
        "js/scenario.js:31 without-effect: told > 100 → told >= 100",
        "js/scenario.js:32 unnoticed: told > 100 && node.id === 'n2' → !(told > 100 && node.id === 'n2')",
        "js/scenario.js:32 unnoticed: told > 100 && node.id === 'n2' → told > 100 || node.id === 'n2'",
        "js/scenario.js:32 without-effect: told > 100 → told >= 100",
        "js/scenario.js:32 never-run: node.id === 'n2' → node.id !== 'n2'",
        "js/scenario.js:32 never-run: node.cancelTimer('tick') → ",
        "js/scenario.js:38 killed: node.id === 'n1' && node.durable.known < 9 → !(node.id === 'n1' && node.durable.known < 9)",
        "js/scenario.js:38 killed: node.id === 'n1' && node.durable.known < 9 → node.id === 'n1' || node.durable.known < 9",
        "js/scenario.js:38 unnoticed: node.id === 'n1' → node.id !== 'n1'",
        "js/scenario.js:38 killed: node.durable.known < 9 → node.durable.known <= 9",
        "js/scenario.js:38 killed: node.durable.known += 1 → ",
        "js/scenario.js:39 killed: node.volatile.waiting.length > 0 → node.volatile.waiting.length >= 0",
        "js/scenario.js:39 killed: node.volatile.waiting.shift() → ",
        "js/scenario.js:41 killed: node.broadcast({ type: 'Tell', told: node.durable.known }) → ",
        "js/scenario.js:42 killed: node.setTimer('tick', 10_000) → ",
        "js/rule.js:1 unnoticed: told > known → told >= known",
      ]
    `);
  });

  it('runs a scenario file with every seed, even if it gets no faults', async () => {
    // Each seed runs the original code and the surviving mutant.
    expect(await reportOf('js/scenario.js', '--only', 'rule.js', '--seeds', '3')).toMatchObject({ total: 1, runs: 6 });
  });

  it('gives a survivor more seeds, unless --seeds limits them', async () => {
    const rare = 'if (node.durable.known === 9 && node.random.chance("rare", 0.0005)) keep(node);';
    const keep = 'export function keep({ durable }) {\n  durable.known = 0;\n  durable.known = 9;\n}\n';
    place.write('rare/rule.js', rule + keep);
    place.write('rare/scenario.js', scenario(rare).replace('{ isNewer }', '{ isNewer, keep }'));
    const only = ['rare/scenario.js', '--only', 'rule.js:3', '--only', 'rule.js:4'];
    expect((await reportOf(...only)).mutants).toMatchObject([
      { fate: 'without-effect', seeds: 300 },
      { fate: 'killed' },
    ]);
    expect((await reportOf(...only, '--seeds', '6')).mutants).toMatchObject([
      { seeds: 6 },
      { fate: 'never-run', seeds: 6 },
    ]);
  });

  it('writes nothing', () => {
    expect(readdirSync(place.path('js'))).toEqual(['rule.js', 'scenario.js']);
  });

  it('accepts TypeScript, and applies only the requested lines and kinds of mutation', async () => {
    place.write('ts/rule.ts', 'export const isNewer = (told: number, known: number): boolean => told > known;\n');
    place.write('ts/scenario.ts', scenario());
    const report = await reportOf(
      'ts/scenario.ts',
      '--only',
      'scenario.ts:38',
      '--only',
      'rule.ts',
      '--kinds',
      'compare',
    );
    expect(summaryOf(report)).toEqual([
      "ts/scenario.ts:38 unnoticed: node.id === 'n1' → node.id !== 'n1'",
      'ts/scenario.ts:38 killed: node.durable.known < 9 → node.durable.known <= 9',
      'ts/rule.ts:1 unnoticed: told > known → told >= known',
    ]);
    expect(report).toMatchObject({ status: 1, total: 3, killed: 1, surviving: 2, explained: 0, stale: [] });
  });

  it('shows survivors with their source line, and exits with status 1', async () => {
    const { status, stdout } = await place.run(['mutate', 'js/scenario.js', '--only', 'rule.js', '--seeds', '2']);
    expect([status, stdout.replace(/\d+ s$/m, 'N s')]).toMatchInlineSnapshot(`
      [
        1,
        "✗ js/scenario.js   1 of 1 mutant survived   0 killed
        1 scenario, up to 2 seeds each, N s

        js/rule.js:1:41   changes some runs, but no check fails in 2 seeds
          export const isNewer = (told, known) => told > known;
          told > known   →   told >= known

        A rare bug can survive this search. For the seeds of a default campaign, add --seeds 1000.
      ",
      ]
    `);
  });

  it('reports a protocol that fails without mutations', async () => {
    place.write('js/broken.js', scenario('node.durable.known = 3;'));
    const { status, stdout, stderr } = await place.run(['mutate', 'js/broken.js']);
    expect([status, stdout]).toEqual([1, '']);
    expect(stderr).toMatch(
      /^✗ js\/broken.js fails with seed 1 without any mutation: it fell\n.* splitbrain fuzz js\/broken.js --seed 1$/m,
    );
  });

  it.each([
    [['raff'], 'unknown protocol "raff"'],
    [['js/none.js'], 'no such file'],
    [['js/scenario.js', '--kinds', 'compare,swap'], '--kinds: expected one or more of negate,'],
    [['js/scenario.js', '--only', 'rule.js:7'], 'no code to mutate'],
  ])('rejects %j', async (argv, message) => {
    expect(await place.refusal(['mutate', ...argv])).toContain(message);
  });
});

describe('mutants.yaml', () => {
  const explained = [
    { file: 'rule.js', code: 'told > known', becomes: 'told >= known', why: 'An equal number changes nothing.' },
  ];
  const asYaml = (list: readonly object[]): string => JSON.stringify(list);

  it('explains survivors', async () => {
    place.write('js/mutants.yaml', asYaml(explained));
    const report = await reportOf('js/scenario.js', '--only', 'rule.js');
    expect(report).toMatchObject({ status: 0, total: 1, explained: 1, surviving: 0, stale: [] });
    expect(report.mutants[0]!.why).toBe(explained[0]!.why);
  });

  it('is reported as stale if its mutant is killed or its code is gone', NIGHTLY, async () => {
    const [first] = explained;
    const killed = { file: 'scenario.js', code: 'node.durable.known = told', why: 'Wrong.' };
    place.write('js/mutants.yaml', asYaml([first!, killed, { ...first, code: 'told < known' }]));
    const { status, stale } = await reportOf('js/scenario.js');
    expect([status, stale]).toEqual([
      1,
      [
        { file: 'js/scenario.js', code: killed.code, problem: 'js/scenario.js kills it with seed 1' },
        { file: 'js/rule.js', code: 'told < known', becomes: first!.becomes, problem: 'no mutant matches it' },
      ],
    ]);
  });

  it('is rejected if it is invalid', async () => {
    place.write('js/mutants.yaml', '- file: rule.js\n  reason: none\n');
    expect(await place.refusal(['mutate', 'js/scenario.js'])).toContain('js/mutants.yaml: 0');
  });
});
