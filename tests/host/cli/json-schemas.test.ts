import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { importShape } from '../../../host/tasks/import/import-report.js';
import { fuzzShape, mergeShape } from '../../../analysis/report/json/campaign-reports.js';
import { explainShape } from '../../../analysis/report/json/explain-report.js';
import { exploreShape } from '../../../analysis/report/json/explore-report.js';
import { capShape } from '../../../analysis/report/json/cap-report.js';
import { capacityShape } from '../../../analysis/report/json/capacity-report.js';
import { followShape } from '../../../analysis/report/json/follow-report.js';
import { genericZooShape } from '../../../analysis/report/json/generic-zoo-report.js';
import { gradeShape } from '../../../analysis/report/json/grade-report.js';
import { initShape } from '../../../analysis/report/json/init-report.js';
import { maelstromShape } from '../../../analysis/report/json/maelstrom-report.js';
import { mutateShape } from '../../../analysis/report/json/mutate-report.js';
import {
  checkShape,
  listShape,
  replayShape,
  runOutputShape,
  shrinkShape,
  verifyShape,
} from '../../../analysis/report/json/reports.js';
import { realShape } from '../../../analysis/report/json/real-report.js';
import { scriptShape } from '../../../analysis/report/json/script-report.js';
import { studyShape } from '../../../analysis/report/json/study-report.js';
import { zooShape } from '../../../analysis/report/json/zoo-report.js';
import { NIGHTLY } from '../../optional.js';
import { toyScenario, Workplace } from './workplace.js';

const shapes = {
  run: runOutputShape,
  replay: replayShape,
  'replay --real': realShape,
  list: listShape,
  check: checkShape,
  fuzz: fuzzShape,
  explore: exploreShape,
  merge: mergeShape,
  shrink: shrinkShape,
  explain: explainShape,
  verify: verifyShape,
  cap: capShape,
  capacity: capacityShape,
  zoo: zooShape,
  'zoo --generic': genericZooShape,
  maelstrom: maelstromShape,
  mutate: mutateShape,
  grade: gradeShape,
  script: scriptShape,
  follow: followShape,
  import: importShape,
  init: initShape,
  study: studyShape,
} as const;

/** Later versions may add fields, so the schemas allow additional properties. */
function schemaOf(name: keyof typeof shapes): string {
  const schema = z.toJSONSchema(shapes[name], {
    io: 'input',
    unrepresentable: 'any',
    override: ({ jsonSchema }) => delete jsonSchema.readOnly,
  });
  return `${JSON.stringify({ title: `The output of splitbrain ${name} --json`, ...schema }, null, 2)}\n`;
}

describe.each(Object.keys(shapes) as (keyof typeof shapes)[])('the JSON Schema of %s', (name) => {
  it('matches docs/json (update with: npx vitest run tests/host/cli/json-schemas.test.ts -u)', async () => {
    await expect(schemaOf(name)).toMatchFileSnapshot(`../../../docs/json/${name.replace(' --', '-')}.schema.json`);
  });
});

describe('real outputs', () => {
  let place: Workplace;
  beforeAll(() => {
    place = new Workplace();
    place.write('hang.ts', toyScenario({ onMessage: 'for (;;) ;' }));
    place.write('toy.ts', toyScenario({}));
  });
  afterAll(() => place.remove());

  /** Runs a command and checks that stdout is a single JSON value that the schema fully describes. */
  async function output(
    name: keyof typeof shapes,
    argv: readonly string[],
    status: number,
    env?: Record<string, string>,
  ): Promise<unknown> {
    const line = [...argv, '--json'];
    const done = env === undefined ? await place.run(line) : place.spawn(line, { env });
    const early = argv[0] === 'fuzz' && status === 1 && !argv.includes('--no-shrink');
    expect([done.status, done.stderr]).toEqual([status, early ? expect.stringMatching(/^seed \d+ violates /) : '']);
    const value: unknown = JSON.parse(done.stdout);
    // Parsing strips any field that the schema lacks.
    expect(shapes[name].parse(value)).toEqual(value);
    return value;
  }

  it('list', async () => void (await output('list', ['list'], 0)));
  it('follow: a protocol that matches its model, and one that diverges', async () => {
    place.write('steps.txt', 'stand(n1)\nstand(n9)\n');
    place.write('map.yaml', 'protocol: raft\nactions:\n  stand: tick {1} until candidate\n');
    place.write('shy.yaml', 'protocol: raft\nactions:\n  stand: deliver {1}>n2\n');
    place.write('one.txt', 'stand(n1)\n');
    const asked = ['follow', 'one.txt', '--map'];
    expect(await output('follow', [...asked, 'map.yaml'], 0)).toMatchObject({ steps: 1, departure: null });
    const { departure } = (await output('follow', [...asked, 'shy.yaml'], 1)) as z.infer<typeof followShape>;
    expect(departure).toMatchObject({ step: 1, action: 'stand (1: n1)', did: ['deliver n1>n2'] });
    expect(await place.refusal(['follow', 'steps.txt', '--map', 'map.yaml'])).toContain('unknown node n9');
  });
  it('run: ok, and its trace and history', async () => {
    const report = await output('run', ['run', 'raft/leader-crash', '--trace', 't.jsonl', '--history', 'h.jsonl'], 0);
    expect(report).toMatchObject({
      kind: 'scenario',
      verdict: 'ok',
      expected: true,
      seed: '1',
      files: ['t.jsonl', 'h.jsonl'],
    });
    expect(await output('replay', ['replay', 't.jsonl'], 0)).toMatchObject({ same: true, of: 'trace' });
    expect(await output('check', ['check', 'h.jsonl', '--model', 'kv'], 0)).toMatchObject({
      verdict: 'ok',
      violations: [],
    });
  });
  it('run: a violation, which check also finds in the history', async () => {
    const files = ['--history', 'v.edn', '--trace', 'v.jsonl'];
    const report = await output('run', ['run', 'raft/bug-stale-read', '--bug', 'reads-local', '--online', ...files], 1);
    expect(report).toMatchObject({ verdict: 'violation', violations: [{ property: 'linearizable' }] });
    const { online, events, reproduce } = report as Extract<z.infer<typeof runOutputShape>, { kind: 'scenario' }>;
    expect(online).toMatchObject({ refuted: { property: 'linearizable', event: events }, untilUs: 1_500_000 });
    expect(reproduce).toMatch(/ --online$/);
    expect(await output('replay', ['replay', 'v.jsonl'], 1)).toMatchObject({ same: true, run: { online } });
    const judged = (await output('check', ['check', 'v.edn', '--model', 'kv'], 1)) as { violations: unknown[] };
    expect(judged.violations).toHaveLength(1);
  });
  it('run: undecided', async () => {
    expect(await output('run', ['run', 'raft/leader-crash', '--set', 'budget.events=500'], 3)).toMatchObject({
      verdict: 'undecided',
    });
  });
  it('run: many seeds', async () => {
    const argv = ['run', 'raft/bug-stale-read', '--bug', 'reads-local', '--seeds', '3'];
    expect(await output('run', argv, 1)).toMatchObject({ kind: 'seeds', runs: 3 });
  });
  it('run: many seeds with a check that none performs', async () => {
    const argv = ['run', 'raft/intro', '--set', 'history=measured', '--set', 'progress=1s', '--seeds', '2'];
    expect((await output('run', argv, 3)).notChecked).toContainEqual(expect.objectContaining({ check: 'progress' }));
  });
  it('run: a handler that never returns', NIGHTLY, async () => {
    const env = { SPLITBRAIN_HANG_MS: '1000' };
    const report = (await output('run', ['run', 'hang.ts'], 1, env)) as { violations: { message: string }[] };
    expect(report.violations[0]?.message).toMatch(/^toy's onMessage\.Ping at n\d .*has not returned after 1 s/);
  });
  it('import: a failure log, a latency matrix and a history', async () => {
    const outages = Array.from({ length: 30 }, (_, i) => `web${i % 2},${i * i * 100},${i * i * 100 + 7 * (i + 1)},1`);
    place.write('outages.csv', ['service,start time,end time,status', ...outages].join('\n'));
    expect(await output('import', ['import', 'outages.csv'], 0)).toMatchObject({
      nodes: 2,
      outages: 30,
      downSeconds: { law: { name: expect.any(String) as string } },
    });
    place.write('far.csv', 'from,a,b,c\na,0,10,90\nb,10,0,10\nc,90,10,0\n');
    expect(await output('import', ['import', 'far.csv'], 0)).toMatchObject({ format: 'latencies', worst: { by: 'b' } });
    await place.run(['run', 'raft/bug-stale-read', '--history', 'imported.edn']);
    expect(await output('import', ['import', 'imported.edn'], 0)).toMatchObject({ faults: 1, operations: 2 });
  });
  it('verify', async () => void (await output('verify', ['verify', 'raft/bug-stale-read', '--seeds', '2'], 0)));
  it('mutate', async () => void (await output('mutate', ['mutate', 'toy.ts', '--seeds', '1'], 1)));
  it('cap: only the requested store, without the control', async () => {
    expect(await output('cap', ['cap', 'abd', '--seeds', '1'], 0)).toMatchObject({
      control: true,
      rows: [{ store: 'abd', class: 'CP', pacelc: 'PC/EC' }],
    });
  });
  it('zoo', async () => {
    const argv = ['zoo', 'lcr', '--budget', '2', '--campaigns', '1', '--no-shrink'];
    expect(await output('zoo', argv, 0)).toMatchObject({ budget: 2, campaigns: 1, interrupted: false });
  });
  it('fuzz: a failure, and its repro', async () => {
    const argv = ['fuzz', 'raft/bug-stale-read', '--bug', 'reads-local', '--runs', '50'];
    const report = (await output('fuzz', argv, 1)) as z.infer<typeof fuzzShape>;
    expect(report.failures).toHaveLength(1);
    expect(await output('merge', ['merge', report.campaign], 1)).toMatchObject({ runs: report.runs, missing: [] });
    expect(await output('replay', ['replay', report.failures[0]!.repro], 1)).toMatchObject({
      same: true,
      digest: report.failures[0]!.digest,
    });
  });
});
