import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { StudyArtifact } from '../../../host/tasks/study/artifact/write-artifact.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const BIN = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));
let author: Workplace;
let reader: Workplace;
beforeEach(() => {
  author = new Workplace();
  reader = new Workplace();
});
afterEach(() => Promise.all([author.remove(), reader.remove()]));

const LOG = 'node,start,end\na,10,20\nb,15,30\nc,40,45\n';

/** The protocol imports a file from another folder, and reads some files from the working directory. */
function writeProtocol(...readFiles: string[]): void {
  author.write('lib/answer.ts', 'export const answer = null;');
  author.write(
    'paper/cell.ts',
    `import { readFileSync } from 'node:fs';
     import { defineProtocol } from 'splitbrain';
     import { answer } from '../lib/answer.js';
     for (const file of ${JSON.stringify(readFiles)}) readFileSync(file);
     export const cell = defineProtocol({ name: 'cell', onRequest: {
       read(node, { ref }) { node.reply(ref, answer); }, write(node, { ref }) { node.reply(ref, answer); },
     } });`,
  );
  author.write(
    'paper/cell.yaml',
    '{ name: cell, summary: x, protocol: ./cell.ts, nodes: 3, until: 1s, clients: { count: 2, operations: [{ request: read }] } }',
  );
}

async function study(keys: string): Promise<string> {
  author.write('paper/x.yaml', `name: x\nseeds: 2\n${keys}`);
  const { status, stdout, stderr } = await author.run(['study', 'paper/x.yaml', '--out', 'out']);
  expect(status, stderr).toBe(0);
  return stdout;
}

function artifact(): StudyArtifact {
  return (JSON.parse(readFileSync(author.path('out/manifest.json'), 'utf8')) as { artifact: StudyArtifact }).artifact;
}

function filesIn(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => statSync(join(folder, name)).isFile()).sort();
}

/** Moves the folder to an empty project, removes the originals, and runs the command that the folder gives. */
function expectRepeatable(): void {
  const moved = reader.path('moved');
  renameSync(author.path('out'), moved);
  for (const name of readdirSync(author.folder)) rmSync(author.path(name), { recursive: true });
  const [, command] = /```sh\n(.*)\n```/.exec(readFileSync(join(moved, 'REPEAT.md'), 'utf8'))!;
  const local = command!.replace('npx splitbrain', `"${process.execPath}" "${BIN}"`);
  const { status, stderr } = spawnSync(`${local} --workers 1`, { shell: true, cwd: moved, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  for (const table of ['table.csv', 'runs.csv'])
    expect(readFileSync(join(moved, 'repeated', table), 'utf8')).toBe(readFileSync(join(moved, table), 'utf8'));
}

it('the folder of a sweep repeats it in an empty project', async () => {
  writeProtocol('data/sizes.json');
  author.write('data/sizes.json', '[1, 2]');
  author.write('data/unread.json', '[]');
  author.write('paper/unrelated.ts', '');
  await study('scenarios: [cell.yaml, paper/cell.yaml]\nset: { clients.count: [1, 2] }\ninclude: [../data]');
  const copies = ['data/sizes.json', 'lib/answer.ts', 'paper/cell.ts', 'paper/cell.yaml', 'paper/x.yaml'];
  expect(filesIn(author.path('out/study-inputs'))).toEqual(copies);
  // Resumed runs read nothing, but their files stay in the folder.
  await study('scenarios: [cell.yaml, paper/cell.yaml]\nset: { clients.count: [1, 2] }\ninclude: [../data]');
  expectRepeatable();
});

it.each(['relative', 'absolute'])(
  'a %s pattern names the logs, and never the results of a study',
  NIGHTLY,
  async (kind) => {
    writeProtocol();
    const [heading, ...rows] = LOG.trim().split('\n');
    for (const row of rows) author.write(`logs/${row[0]}.csv`, `${heading}\n${row}\n`);
    const keysOf = (pattern: string): string =>
      `trace: { file: ${JSON.stringify(kind === 'absolute' ? author.path(pattern) : `../${pattern}`)}, unit: s }\nprotocols: [cell.ts]`;
    author.write('paper/x.yaml', `name: x\n${keysOf('logs/*.log')}`);
    expect((await author.run(['study', 'paper/x.yaml'])).stderr).toMatch(
      /trace\.file: no file matches ".*logs\/\*\.log"/,
    );
    await study(keysOf('**/*.csv'));
    expect(await study(keysOf('**/*.csv'))).toContain('2 runs reused');
    expect(filesIn(author.path('out/study-inputs/logs'))).toEqual(['a.csv', 'b.csv', 'c.csv']);
    expectRepeatable();
  },
);

it(
  'the folder of a trace repeats it, and its scenarios run, even if the log had an absolute path',
  NIGHTLY,
  async () => {
    writeProtocol();
    author.write('logs/fleet.csv', LOG);
    const trace = `trace: { file: ${JSON.stringify(author.path('logs/fleet.csv'))}, unit: s, nodes: 3 }`;
    await study(`${trace}\nprotocols: [cell.ts]`);
    expect((await author.run(['study', 'paper/x.yaml', '--out', 'out'])).stdout).toContain('2 runs reused');
    expectRepeatable();
    const [scenario] = readdirSync(reader.path('moved/scenarios'));
    const { status, stderr } = await reader.run(['run', `moved/scenarios/${scenario}`, '--skip-steady']);
    expect(status, stderr).toBe(0);
  },
);

it('a file that is no code, scenario or log is named by its checksum, until the study lists it', async () => {
  const large = 'x'.repeat(10_000_001);
  const data = {
    '.env': 'A=hunter2',
    'config/a, b.conf': 'requirepass hunter2',
    'config/database.json': '{ "pass": "hunter2" }',
    'credentials.json': '["hunter2"]',
    'paper/imported.json': '{ "pw": "hunter2" }',
    'paper/other.yaml': 'pw: hunter2',
    'server.pem': '-----BEGIN RSA PRIVATE KEY-----\nhunter2',
  };
  const files = { ...data, 'large.log': large };
  for (const [name, text] of Object.entries(files)) author.write(name, text);
  writeProtocol(...Object.keys(files).filter((name) => name !== 'paper/imported.json'));
  author.write('lib/answer.ts', "import '../paper/imported.json' with { type: 'json' }; export const answer = null;");
  const report = await study('scenarios: [cell.yaml]\ninclude: [../large.log]');
  expect(report).toMatch(/not copied +\.\.\/\.env, [^]*\.\.\/large\.log: too large/);

  const omitted = Object.entries(files).map(([name, text]) => ({
    path: `study-inputs/${name}`,
    sha256: createHash('sha256').update(text).digest('hex'),
    omitted: text === large ? 'large' : 'unlisted',
  }));
  expect(new Set(artifact().files.filter((file) => file.omitted !== undefined))).toEqual(new Set(omitted));
  for (const { sha256 } of omitted) expect(readFileSync(author.path('out/REPEAT.md'), 'utf8')).toContain(sha256);
  for (const file of filesIn(author.path('out')))
    expect(readFileSync(author.path(`out/${file}`), 'utf8'), file).not.toMatch(/hunter2|x{1000}/);

  const [line] = /include: \[.*\]/.exec(report)!;
  expect(await study(`scenarios: [cell.yaml]\n${line}`)).not.toContain('include:');
  expect(filesIn(author.path('out/study-inputs'))).toEqual(expect.arrayContaining(Object.keys(data)));
  // The copies go again if the study no longer lists them.
  await study('scenarios: [cell.yaml]');
  expect(filesIn(author.path('out/study-inputs'))).toEqual([
    'lib/answer.ts',
    'paper/cell.ts',
    'paper/cell.yaml',
    'paper/x.yaml',
  ]);
});

it('a load series is copied as a log, and an entry of `include` without an input gets a warning', async () => {
  writeProtocol();
  author.write('paper/rates.csv', 'time,rate\n0,5\n1,10\n');
  const clients =
    'clients: { count: 2, operations: [{ request: read }], rate: 10, load: { series: { file: rates.csv, for: 1s } } }';
  author.write('paper/cell.yaml', `{ name: cell, summary: x, protocol: ./cell.ts, nodes: 3, until: 1s, ${clients} }`);
  author.write('paper/x.yaml', 'name: x\nseeds: 2\nscenarios: [cell.yaml]\ninclude: [dta]');
  const { stderr } = await author.run(['study', 'paper/x.yaml', '--out', 'out']);
  expect(stderr).toContain('paper/x.yaml:4:11: "include" lists dta, but the study has read no such file');
  expect(filesIn(author.path('out/study-inputs'))).toContain('paper/rates.csv');
});

it('a private log makes the whole folder private', NIGHTLY, () => {
  author.write('fleet.csv', LOG);
  chmodSync(author.path('fleet.csv'), 0o600);
  author.write('x.yaml', 'name: x\nseeds: 2\ntrace: { file: fleet.csv, unit: s, nodes: 3 }\nprotocols: [abd]');
  // Privacy lasts until the process ends.
  expect(author.spawn(['study', 'x.yaml', '--workers', '1']).status).toBe(0);
  const files = filesIn(author.path('x'));
  expect(files).toContain('study-inputs/fleet.csv');
  expect(files.filter((file) => (statSync(author.path(`x/${file}`)).mode & 0o077) !== 0)).toEqual([]);
});

it("outdated copies are removed, but neither the user's files nor the inputs of the study itself", async () => {
  writeProtocol();
  await study('scenarios: [cell.yaml]');
  author.write('out/study-inputs/notes.txt', 'mine');
  await study('scenarios: [two-generals/lossy-messengers]');
  expect(filesIn(author.path('out/study-inputs'))).toEqual(['notes.txt', 'paper/x.yaml']);
  expect((await author.run(['study', 'out/study-inputs/paper/x.yaml', '--out', 'out'])).status).toBe(0);
  expect(existsSync(author.path('out/study-inputs/paper/x.yaml'))).toBe(true);
  expect(artifact().command).toBe('cd study-inputs && npx splitbrain study paper/x.yaml --out ../repeated');
});
