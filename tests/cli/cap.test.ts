import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { capShape } from '../../report/json/cap-report.js';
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
  expect(stdout).toMatch(/^home: read-only /);
  expect(stdout).toMatch(/✗ +majority and minority/);
  expect(stdout).toMatch(/read-only +P–\/E– +100\/100 +100\/0–100 +100\/0 /);
  expect(stdout.match(/(?<=^ {2})(read-only|neither|[A-Z][A-Z–?])(?=: )/gm)).toEqual(['read-only', 'P–', 'E–']);
});
