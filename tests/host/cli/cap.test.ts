import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { capShape } from '../../../analysis/report/json/cap-report.js';
import { writeFilesOf } from '../../docs/shown-output.js';
import { fencesOf } from '../../tidy/repository.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

it('cap puts a scenario of programs beside a built-in store', async () => {
  place.write('main.js', 'let x = null; splitbrain.serve({ read: () => x, write: ({ value }) => void (x = value) });');
  const file = place.write(
    'alone.yaml',
    `{ name: alone, summary: No replication., programs: ./main.js, requests: [read, write], nodes: [east, west], until: 1s,
       clients: { count: 1, operations: [{ request: read }, { request: write }] },
       check: { consistency: linearizable, model: kv } }`,
  );
  const flags = ['--seeds', '1', '--vary', 'clients.keys=1', '--json', '--html', 'cap.html'];
  const { stdout, status } = await place.run(['cap', file, 'control', ...flags]);
  expect(status).toBe(0);
  expect(capShape.parse(JSON.parse(stdout)).rows).toMatchObject([
    { store: 'alone', configuration: 'clients.keys=1', pacelc: 'PA/EL', nodes: ['east', 'west'] },
    { store: 'control', pacelc: 'PA/EL' },
  ]);
  expect(readFileSync(join(place.folder, 'cap.html'), 'utf8')).toContain('east 100/100, west 100/100');
});

it('cap --brief writes the page of its table', async () => {
  const { status } = await place.run(['cap', 'bully', 'control', '--brief', '--seeds', '1', '--html', 'brief.html']);
  const page = readFileSync(join(place.folder, 'brief.html'), 'utf8');
  expect([status, page.match(/<table/g)!.length, page.match(/<summary>counterexample/g)!.length]).toEqual([0, 1, 2]);
});

it('cap rejects settings for a built-in store', async () => {
  expect((await place.run(['cap', 'raft', '--set', 'nodes=3'])).stderr).toContain('apply to scenarios');
});

it('cap summarizes all partitions, and explains the labels that it prints with --full', async () => {
  place.write(
    'home.ts',
    `import { defineProtocol } from 'splitbrain';
     export const home = defineProtocol({ name: 'home', onRequest: {
       read: (node, { ref }) => node.reply(ref, null),
       write: (node, { ref }) => (node.id === 'n2' ? node.reply(ref, null) : node.redirect(ref, 'n2')),
     } });`,
  );
  const file = place.write(
    'home.yaml',
    `{ name: home, summary: Only the side of n2 can write., protocol: ./home.ts, nodes: 3, until: 1s,
       clients: { count: 1, operations: [{ request: read }, { request: write }] },
       check: { consistency: linearizable, model: kv } }`,
  );
  const { stdout } = await place.run(['cap', file, '--seeds', '1', '--full']);
  expect(stdout).toMatch(/^In a partition, both sides answer reads, but .*: home is read-only\.\n/);
  expect(stdout).toMatch(/✗ +majority and minority/);
  expect(stdout).toMatch(/read-only +P–\/E– +100\/100 +100\/0–100 +100\/0 /);
  expect(stdout.match(/(?<=^ {2})(read-only|neither|[A-Z][A-Z–?])(?=: )/gm)).toEqual(['read-only', 'P–', 'E–']);
});

it('cap classifies the election of "Getting started" as it stands, and again after its fix', NIGHTLY, async () => {
  const page = 'docs/getting-started.md';
  writeFilesOf(fencesOf(page, readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8')), place);
  const firstLineOf = async (folder: string): Promise<string | undefined> =>
    (await place.run(['cap', `${folder}/scenario.ts`, '--seeds', '1'])).stdout.split('\n')[0];
  const source = (name: string): string => readFileSync(place.path(`election/${name}.ts`), 'utf8');
  place.write('fixed/scenario.ts', source('scenario'));
  place.write('fixed/protocol.ts', source('protocol').replace('votes.length / 2', 'node.members.length / 2'));
  place.write('blind/scenario.ts', source('scenario'));
  place.write('blind/protocol.ts', source('protocol').replace("if (role !== 'leader')", "if (role !== 'Leader')"));
  expect(await firstLineOf('election')).toBe(
    'In a partition, both sides are served, so "One Leader" is violated: election is AP.',
  );
  expect(await firstLineOf('fixed')).toBe(
    'In a partition, the minority is not served, so "One Leader" holds: election is CP.',
  );
  expect(await firstLineOf('blind')).toMatch(/^election: undecided/);
});

it.each(
  sampled(
    [
      ['bully', ['AP', 'CP']],
      ['bully --set options.quorum=true', ['CP']],
      ['paxos --bug keeps-own-value', ['neither']],
      ['2pc --bug presumes-abort-after-yes', ['neither']],
    ],
    { every: 2, from: 1 },
  ),
)('cap %s measures the classes %j', async (line, classes) => {
  const { stdout, status } = await place.run(['cap', ...line.split(' '), '--seeds', '1', '--json']);
  expect([capShape.parse(JSON.parse(stdout)).rows.map((row) => row.class), status]).toEqual([classes, 0]);
});

it.each([
  ['--bug reads-local', 'needs the name of the protocol'],
  ['raft --bug reads-locale', 'raft has no planted bug "reads-locale"'],
  ['bulli', 'unknown store or protocol "bulli"'],
])('cap refuses %s', async (line, message) => {
  expect((await place.run(['cap', ...line.split(' ')])).stderr).toContain(message);
});
