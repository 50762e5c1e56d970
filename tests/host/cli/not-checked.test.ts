import { afterAll, describe, expect, it } from 'vitest';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import { EDIT_ADVICE } from '../../scenarios/edit-advice.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());
place.write(
  'idle.yaml',
  'name: idle\nprotocol: raft\nsummary: No clients.\nnodes: 3\nuntil: 500ms\ncheck: { consistency: linearizable, model: kv }\n',
);
const unchecked = { check: 'linearizable', reason: 'the history has no operation to check' };

describe('a check without input', () => {
  it('makes a run undecided, and is not listed as checked', async () => {
    const { status, stdout } = await place.run(['run', 'idle.yaml', '--json']);
    const { checked, notChecked } = JSON.parse(stdout) as { checked: string[]; notChecked: object[] };
    expect([status, notChecked]).toEqual([3, expect.arrayContaining([unchecked])]);
    expect(checked).toContain('Election Safety');
    expect(checked.join()).not.toContain('linearizable');
  });

  it('makes a campaign and its merged shards undecided, without a claim about failure rates', async () => {
    const { status, stdout } = await place.run([
      'fuzz',
      'idle.yaml',
      '--runs',
      '30',
      '--workers',
      '1',
      '--shard',
      '1/1',
    ]);
    expect(status).toBe(3);
    expect(stdout).toMatch(/not checked[^]*linearizable: the history has no operation to check/);
    expect(stdout).not.toContain('confidence');
    expect((await place.run(['merge', '.splitbrain/idle-yaml-1-of-1.campaign'])).status).toBe(3);
  });
});

describe('a check that could not have failed', () => {
  place.write(
    'blind.yaml',
    `name: blind
protocol: abd
summary: The clients read another key than they write.
nodes: 3
until: 1s
clients:
  count: 2
  operations: [{ request: write, args: { key: x, value: $unique } }, { request: read, args: { key: other } }]
check: { consistency: linearizable, model: kv }
`,
  );
  const reason = 'a lost update would go unnoticed, because writes use x, but reads use other';
  const outcome = async (line: string): Promise<unknown> => {
    const { status, stdout } = await place.run([...line.split(' '), '--json']);
    const { runs, checked, notChecked } = JSON.parse(stdout) as FuzzReport;
    return { status, runs, checked, reason: notChecked.find(({ check }) => check === 'linearizable')?.reason };
  };

  it('makes a campaign undecided, whether it is local, resumed or merged from shards', async () => {
    const local = await outcome('fuzz blind.yaml --runs 10 --out local');
    expect(local).toMatchObject({ status: 3, runs: 10, reason });
    await place.run('fuzz blind.yaml --runs 5 --shard 1/1 --out resumed'.split(' '));
    expect(await outcome('fuzz blind.yaml --runs 10 --shard 1/1 --out resumed --resume')).toEqual(local);
    for (const shard of [1, 2]) await place.run(`fuzz blind.yaml --runs 5 --shard ${shard}/2 --out parts`.split(' '));
    expect(await outcome('merge parts/blind-yaml-1-of-2.campaign parts/blind-yaml-2-of-2.campaign')).toEqual(local);
  });
});

describe('a scenario that checks nothing', () => {
  place.write('server.js', 'setInterval(() => {}, 100);');
  place.write(
    'bare.yaml',
    'name: bare\nsummary: No check.\nnodes: 1\nprograms: ./server.js\nuntil: 1s\nstrict: true\n',
  );

  it('passes once it accepts that', async () => {
    expect((await place.run('fuzz bare.yaml --runs 2 --set notChecked.results=none'.split(' '))).status).toBe(0);
  });

  it('gets no sign in a single run', async () => {
    const { status, stdout } = await place.run(['run', 'bare.yaml']);
    expect([status, stdout]).toEqual([0, expect.stringMatching(/^bare .*nothing was checked/)]);
  });

  it.each(['run bare.yaml --seeds 2', 'fuzz bare.yaml --runs 2'])('is undecided in %s', async (line) => {
    const { status, stdout } = await place.run(line.split(' '));
    expect([status, stdout]).toEqual([3, expect.stringMatching(/^\? .*nothing was checked/)]);
  });

  it('keeps its verdict in JSON', async () => {
    const { stdout } = await place.run(['run', 'bare.yaml', '--json']);
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'ok', checked: [] });
  });
});

it('a study counts a refused compare-and-set as available', async () => {
  place.write(
    'cas.yaml',
    'name: cas\nprotocol: raft\nsummary: No faults.\nnodes: 3\nuntil: 2s\nclients: { count: 3, start: 500ms, operations: [{ request: cas }] }\n',
  );
  place.write('study.yaml', 'name: healthy\nscenarios: [cas.yaml]\nseeds: 2\n');
  expect((await place.run(['study', 'study.yaml'])).stdout).toMatch(/No\s+request\s+failed/);
});

it('list shows the valid values of options', async () => {
  expect((await place.run(['list', 'zab'])).stdout).toMatch(/Options of zab[^]*synchronization +paper or zookeeper/);
});

describe('a campaign that makes a final check in few runs', () => {
  place.write(
    'final.js',
    `import { defineProtocol } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';

const atEnd = (_, { nodes }) => (nodes.every(({ durable }) => durable.value === 1) ? null : 'a value has changed');
const protocol = defineProtocol({
  name: 'echo',
  durable: () => ({ value: 1 }),
  onRequest: { ping: (node, { ref }) => node.reply(ref, null) },
  invariants: [{ name: 'Kept', says: 'The value stays.', memory: () => null, afterStep: () => null, atEnd }],
});
const clients = { count: 2, think: '20ms', target: 'random', operations: [{ request: 'ping', args: {} }] };
const swarm = {};
export const scenario = defineScenario({ name: 'echo', summary: 'Echoes.', protocol, nodes: 3, until: '4s', clients, swarm });`,
  );

  it('is marked, and says what to change', async () => {
    const outputOf = async (seed: number) =>
      (await place.run(`fuzz final.js --runs 3 --seed ${seed} --set swarm.strategies=dense`.split(' '))).stdout;
    let stdout = '';
    // Only a seed in which a node stays down ends early.
    for (let seed = 1; seed <= 40 && !stdout.includes('skipped a final check'); seed++) stdout = await outputOf(seed);
    expect(stdout).toMatch(/^\? .*most runs skipped a final check/);
    expect(stdout).toMatch(/Kept: only 1 of 3 runs reached its final check: [^]*set\s+swarm.permanent/);
    expect((await place.run('fuzz final.js --runs 6 --set swarm.permanent=false'.split(' '))).stdout).toMatch(/^✓/);
  });
});

describe('the advice to edit a scenario', () => {
  const REPLIES = 'no check compares the replies that the clients got';

  it.each([
    'fuzz paxos/lossy-disks --runs 2',
    'fuzz paxos/lossy-disks --runs 2 --full --set nodes=3',
    'run paxos/lossy-disks',
    'run paxos/lossy-disks --seeds 2',
    'run paxos/lossy-disks --json',
  ])('is left out by %s, which still states the limit', async (line) => {
    const { stdout } = await place.run(line.split(' '));
    expect(stdout).toContain(REPLIES);
    expect(stdout).not.toMatch(EDIT_ADVICE);
  });

  it('is left out when a run of a built-in scenario is replayed', async () => {
    await place.run('run paxos/lossy-disks --trace paxos.jsonl'.split(' '));
    const { stdout } = await place.run('replay paxos.jsonl --full'.split(' '));
    expect(stdout).toContain(REPLIES);
    expect(stdout).not.toMatch(EDIT_ADVICE);
  });

  it.each(['run copy.js', 'fuzz copy.js --runs 2'])(
    'is given by %s, although the copy has kept its name',
    async (line) => {
      place.write(
        'copy.js',
        "import { scenarioNamed } from 'splitbrain/scenarios';\nexport default scenarioNamed('paxos/lossy-disks');",
      );
      expect((await place.run(line.split(' '))).stdout).toContain(`${REPLIES} (add "check")`);
    },
  );
});
