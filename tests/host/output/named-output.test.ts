import { lstatSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ended, Workplace } from '../cli/workplace.js';

const SCENARIO = '{ name: a, summary: x, protocol: abd, nodes: 3, until: 10ms }';
const IMPORT = 'import log.csv --unit s --nodes 3 --out';

let place: Workplace;
beforeEach(() => {
  place = new Workplace();
  place.write('a.yaml', SCENARIO);
  place.write('log.csv', 'node,start,end\na,1,2\nb,3,4\nc,5,6\n');
});
afterEach(() => place.remove());

const run = (line: string): ReturnType<Workplace['run']> => place.run(line.split(' '));
const textOf = (file: string): string => readFileSync(place.path(file), 'utf8');
const namesOf = (stem: string): string[] => readdirSync(place.folder).filter((name) => name.startsWith(stem));

it('a scenario of the user is not replaced, and nothing runs', async () => {
  place.write('mine.yaml', SCENARIO);
  const message = await place.refusal(['run', 'a.yaml', '--trace', 'mine.yaml']);
  expect(message).toContain('mine.yaml already exists, and its content would be lost');
  expect(textOf('mine.yaml')).toBe(SCENARIO);
});

it('an unedited output is replaced by a different one of its kind, and leaves one record', async () => {
  await run('run a.yaml --trace t.jsonl --seed 1');
  expect((await run('run a.yaml --trace t.jsonl --seed 2')).stderr).toBe('');
  expect(namesOf('t.')).toEqual(['t.jsonl']);
  expect(textOf('t.jsonl')).toContain('"seed":"2"');
  expect(readdirSync(place.path('.splitbrain/outputs'))).toHaveLength(1);
});

it('the result of another command is kept, even if it is unedited', async () => {
  await run(`${IMPORT} imported.yaml`);
  const imported = textOf('imported.yaml');
  expect((await run('run a.yaml --trace imported.yaml')).stderr).toContain('kept in imported.earlier.yaml');
  expect(textOf('imported.earlier.yaml')).toBe(imported);
});

it('an identical file is no obstacle without its record, as in a new clone', async () => {
  await run(`${IMPORT} imported.yaml`);
  rmSync(place.path('.splitbrain'), { recursive: true });
  expect((await run(`${IMPORT} imported.yaml`)).status).toBe(0);
  expect(namesOf('imported')).toEqual(['imported.yaml']);
});

it('an empty file is no obstacle', async () => {
  place.write('t.jsonl', '');
  await run('run a.yaml --trace t.jsonl');
  expect(namesOf('t.')).toEqual(['t.jsonl']);
});

it('each kept file gets a name of its own', async () => {
  for (const text of ['first', 'second']) await run(`run a.yaml --trace ${place.write('t.jsonl', text)}`);
  expect([textOf('t.earlier.jsonl'), textOf('t.earlier-2.jsonl')]).toEqual(['first', 'second']);
});

it("a symbolic link stays, and its target's content is kept", async () => {
  symlinkSync(place.path(place.write('real.jsonl', 'mine')), place.path('link.jsonl'));
  await run('run a.yaml --trace link.jsonl');
  expect(lstatSync(place.path('link.jsonl')).isSymbolicLink()).toBe(true);
  expect(textOf('real.earlier.jsonl')).toBe('mine');
});

it('two commands that write one name at the same time both keep their results', async () => {
  const commands = [`${IMPORT} both.txt`, 'run a.yaml --trace both.txt'];
  await Promise.all(commands.map((line) => ended(place.start(line.split(' ')))));
  const isTrace = namesOf('both').map((name) => textOf(name).includes('splitbrain-trace'));
  expect(new Set(isTrace)).toEqual(new Set([true, false]));
});
