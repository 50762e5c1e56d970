import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { readRecordFile } from '../../../host/input/files/record-file.js';
import { adapted, baseScenario, scenarioText } from '../../../host/tasks/import/base-scenario.js';
import { readYamlScenario, runScenario } from '../../../harness/index.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

it('a failure log becomes a runnable scenario', async () => {
  const text = ['# hours of a small cluster', '0 a up', '0 b up', '0 c up', '3600 b down', '7200 b up', '36000 c up'];
  writeFileSync(join(place.folder, 'small.log'), text.join('\n'));
  const wishes = ['--nodes', 'a,b,c', '--speed', '3600', '--out', 'relived.yaml'];
  const imported = await place.run(['import', 'small.log', ...wishes]);
  expect(imported.stderr).toBe('');
  expect(imported.stdout).toContain('uptime');
  expect(imported.stdout).toContain('wrote        relived.yaml: 1 fault in 10 s');
  const run = await place.run(['run', 'relived.yaml']);
  expect([run.status, run.stdout]).toEqual([0, expect.stringContaining('1.000 s  crash n2')]);
});

it('flags name the columns and filter the rows, and the scenario names its source', async () => {
  const text = 'Asset;Von;Bis;Site\n"a\nnodes: 9";0;600;eu\nb;50;60;us\nc;x;1;eu\nd;3000;3600;eu\n';
  place.write('data/tickets.csv', text);
  const flags = [
    '--columns',
    'start=Von,end=3',
    '--where',
    'site=EU',
    '--skip-bad-rows',
    '--nodes',
    '3',
    '--fill',
    'healthy',
  ];
  const { stdout } = await place.run([
    'import',
    place.path('data/tickets.csv'),
    ...flags,
    '--out',
    'runs/tickets.yaml',
  ]);
  expect(stdout).toMatch(
    /^data.tickets.csv +outages\n +format .*\n +columns +node: Asset; start: Von; end: Bis; filter: Site\n/,
  );
  expect(stdout).toContain('2 used, 1 excluded by --where, 1 skipped as malformed');
  const yaml = readFileSync(place.path('runs/tickets.yaml'), 'utf8');
  expect(yaml).not.toContain(place.folder);
  expect(readYamlScenario(yaml, 'tickets.yaml').input).toMatchObject({
    nodes: 3,
    importedFrom: [{ path: '../data/tickets.csv', sha256: createHash('sha256').update(text).digest('hex') }],
  });
});

it.each([
  ['stops its clients early', 'quorum/happy-path'],
  ['limits its operations', 'viewstamped-replication/lost-reply'],
  ['has only a script', 'two-phase-commit/coordinator-crash'],
  ['has named nodes and must settle', 'sagas/choreographed'],
  ['has a single node', 'transactions/snapshot'],
])('clients work until the end of a replay if the base %s', async (_, name) => {
  const base = await baseScenario(name);
  const { changes } = adapted(base, base.input.nodes === 1 ? 1 : 3, 7_000_000);
  const run = runScenario(readYamlScenario(scenarioText(base, [], { summary: 'x', ...changes }), 'x.yaml'), {
    seed: '1',
  });
  expect(run.verdict).toBe('ok');
  expect(run.result.history.findLast(({ type }) => type === 'invoke')!.time).toBeGreaterThan(6_500_000);
});

it('takes a file as the base, and names the flags that have no effect', async () => {
  place.write('own.ts', "export { abd } from 'splitbrain/protocols/abd';");
  place.write('base.yaml', 'name: mine\nsummary: x\nprotocol: own.ts\nnodes: 3\nuntil: 1s\n');
  place.write('sites.csv', 'site,x,y,z\nx,0,40,90\ny,40,0,70\nz,90,70,0\n');
  const { stdout } = await place.run([
    'import',
    'sites.csv',
    '--scenario',
    'base.yaml',
    '--means',
    'wipe',
    '--out',
    'far/far.yaml',
  ]);
  expect(stdout).toContain('--means has no effect on a latency table');
  expect(readFileSync(join(place.folder, 'far/far.yaml'), 'utf8')).toContain('protocol: ../own.ts');
});

it('each group of nodes gets a client', async () => {
  const names = Array.from({ length: 18 }, (_, i) => `0 node${i} up`);
  place.write('many.log', [...names, '3600 node7 down', '7200 node7 up', '36000 node0 up'].join('\n'));
  const wishes = ['--nodes', '18', '--speed', '1', '--scenario', 'primary-backup/fleet', '--out', 'many.yaml'];
  expect((await place.run(['import', 'many.log', ...wishes])).stdout).toContain('1 fault in 10 h');
  const run = await place.run(['run', 'many.yaml', '--json']);
  expect(JSON.parse(run.stdout)).toMatchObject({ nodes: 18, clients: 6, verdict: 'ok', faults: 1 });
});

it('measured latencies become a network', async () => {
  place.write('far.csv', 'from,a,b,c\na,0,100,50\nb,100,0,15\nc,50,15,0\n');
  const imported = await place.run(['import', 'far.csv', '--nodes', 'a,c,b', '--round-trip', '--out', 'far.yaml']);
  expect(imported.stdout).toMatch(
    /2 routes would be faster through a third site; from a to b, going through c saves\s+17.5 ms/,
  );
  const run = await place.run(['run', 'far.yaml', '--json']);
  expect(JSON.parse(run.stdout)).toMatchObject({ nodes: 3, verdict: 'ok' });
});

describe('a failure log file', () => {
  const text = '0 a up\n0 b up\n3600 b down\n7200 b up\n36000 a up\n';
  const xz = Buffer.from(
    '/Td6WFoAAATm1rRGAgAhARwAAAAQz1jM4AAuACFdABgICKL7gaorTCl3MCDqn0A9+POe6s5908ny/8utazjAAAAAAABOOnxibgjAkgABPS/MwL/hH7bzfQEAAAAABFla',
    'base64',
  );

  it.each([
    ['gzip', gzipSync(text)],
    ['xz', xz],
    ['UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['a byte-order mark', Buffer.from(`\ufeff${text}`)],
  ])('is read from %s', async (_, bytes) => {
    const record = await readRecordFile(place.path(place.write('packed', bytes)));
    expect([...record.outages]).toEqual([{ node: 'b', from: 3_600, to: 7_200, line: 3 }]);
  });

  it.each([
    ['truncated xz data', xz.subarray(0, 60), /packed is truncated: the xz data ends too early/],
    ['truncated gzip data', gzipSync(text).subarray(0, 30), /packed is truncated: the gzip data ends too early/],
    ['corrupt gzip data', Buffer.from([0x1f, 0x8b, 1, 2, 3]), /packed is corrupt: it is not valid gzip data/],
    ['an unsupported compression format', Buffer.from('BZh91AY'), /packed is compressed with bzip2/],
  ])('is rejected if it has %s', async (_, bytes, message) => {
    await expect(readRecordFile(place.path(place.write('packed', bytes)))).rejects.toThrow(message);
  });

  it('must exist', () => expect(readRecordFile(place.path('none'))).rejects.toThrow(/no such file/));
});

it('--nodes treats a number as a count, even if a node has that name', async () => {
  place.write('some.avt', '5 2 0 50 70 100\n6 1 0 100\n7 1 0 100\n');
  await place.run(['import', 'some.avt', '--out', 'all.yaml']);
  expect(readFileSync(place.path('all.yaml'), 'utf8')).toMatch(/^# n1 is 5\n# n2 is 6\n# n3 is 7\n/);
  await place.run(['import', 'some.avt', '--nodes', '7,', '--out', 'one.yaml']);
  expect(readFileSync(place.path('one.yaml'), 'utf8')).toMatch(/^# n1 is 7\nname/);
});

it('refuses a table in Windows-1252, and says how to convert it', async () => {
  const text = 'host,start,end,remark\nk\xf6ln\x80,0,60,fan \x93noisy\x94\nk\xe4ln\x9f,100,130,caf\xe9';
  await expect(readRecordFile(place.path(place.write('ansi.csv', Buffer.from(text, 'latin1'))))).rejects.toMatchObject({
    message: expect.stringContaining('ansi.csv:2:2: the byte 0xf6 is not valid UTF-8'),
    hint: expect.stringContaining('iconv'),
  });
});

it('refuses Parquet by its name, but reads a table that begins with the site PAR1', async () => {
  const parquet = place.write('t.parquet', Buffer.from('PAR1\x15\x04\x15\xc0\x01PAR1', 'latin1'));
  await expect(readRecordFile(place.path(parquet))).rejects.toThrow('t.parquet is a Parquet file');
  const table = place.write('paris.csv', 'PAR1,2026-03-01 10:00,down\nPAR1,2026-03-01 10:10,up');
  expect((await readRecordFile(place.path(table))).nodes).toEqual(['PAR1']);
});

it('says that no outage ends only if none of its files has a node that is up', async () => {
  const web = place.path(place.write('web.log', '2026-03-01 10:00, failed\n2026-03-01 10:05, success'));
  const retired = place.path(place.write('retired.log', '2026-03-01 10:00, failed'));
  expect((await readRecordFile([web, retired])).remarks.join()).not.toContain('no outage ends');
  expect((await readRecordFile(retired)).remarks.join()).toContain('no outage ends');
});

it('asks for the length of an outage without an end if its node fails again', async () => {
  const file = place.path(place.write('open.csv', 'host,start,end\na,100,110\na,0,\nb,50,\n'));
  await expect(readRecordFile(file)).rejects.toThrow(/:3: this outage has no end, but "a" fails again later/);
  const ends = async (options: object) => Array.from((await readRecordFile(file, options)).outages, ({ to }) => to);
  expect(await ends({ lastsSeconds: 5 })).toEqual([5, 55, 110]);
  expect(await ends({ skipBadRows: true })).toEqual([110, 110]);
});
