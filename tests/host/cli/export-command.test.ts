import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(async () => {
  place = new Workplace();
  for (const level of ['states', 'events'])
    await place.run(['run', 'bully/coordinator-crash', '--trace', `${level}.jsonl`, '--trace-level', level]);
});
afterAll(() => place.remove());

it('exports the states of any protocol for Apalache and Quint', async () => {
  const { status, stdout } = await place.run(['export', 'states.jsonl', '--to', 'itf']);
  expect(status).toBe(0);
  expect((JSON.parse(stdout) as { states: unknown[] }).states.length).toBeGreaterThan(3);
});

it('rejects an unsuitable trace, and names the file in the error', async () => {
  expect(await place.refusal(['export', 'events.jsonl', '--to', 'itf'])).toContain(
    'events.jsonl does not contain node states',
  );
  expect(await place.refusal(['export', 'states.jsonl', '--to', 'etcd-trace'])).toContain(
    'states.jsonl: expected a run of raft, got a run of bully',
  );
});

const digestOf = async (file: string): Promise<string> =>
  (JSON.parse((await place.run(['replay', file, '--json'])).stdout) as { digest: string }).digest;

it('converts a trace to a repro of the same run, and the repro to a diagram with node roles', async () => {
  await place.run(['export', 'events.jsonl', '--to', 'repro', '--out', 'run.json']);
  expect(readFileSync(place.path('run.json'), 'utf8')).not.toContain('overrides');
  expect(await digestOf('run.json')).toBe(await digestOf('events.jsonl'));
  const [ofRepro, ofTrace] = [
    await place.run(['export', 'run.json', '--to', 'svg']),
    await place.run(['export', 'states.jsonl', '--to', 'svg']),
  ];
  expect(ofRepro.stdout).toMatch(/^<svg /);
  expect(ofRepro.stdout).toBe(ofTrace.stdout);
});

it('lists every choice in the repro if the trace had overrides', async () => {
  const dull = {
    format: 'splitbrain-repro',
    version: 1,
    scenario: 'bully/coordinator-crash',
    seed: '1',
    others: 'default',
  };
  place.write('dull.json', JSON.stringify(dull));
  await place.run(['replay', 'dull.json', '--trace', 'dull.jsonl']);
  await place.run(['export', 'dull.jsonl', '--to', 'repro', '--out', 'again.json']);
  expect(await digestOf('again.json')).toBe(await digestOf('dull.json'));
  expect(await digestOf('again.json')).not.toBe(await digestOf('events.jsonl'));
});

it('writes a PNG at twice the size of the SVG, and the visualizer', async () => {
  const { stdout } = await place.run(['export', 'states.jsonl', '--to', 'svg']);
  const written = await place.run(['export', 'states.jsonl', '--to', 'png', '--out', 'run.png']);
  expect(written).toEqual({ status: 0, stdout: '', stderr: 'wrote run.png\n' });
  const png = readFileSync(place.path('run.png'));
  expect(png.toString('latin1', 1, 4)).toBe('PNG');
  expect(png.readUInt32BE(16)).toBe(2 * Number(/ width="(\d+)"/.exec(stdout)![1]));
  await place.run(['export', 'events.jsonl', '--to', 'html', '--out', 'run.html']);
  expect(readFileSync(place.path('run.html'), 'utf8')).toContain(await digestOf('events.jsonl'));
});

it.each([
  [['--to', 'png'], '--to png needs an output file'],
  [['--to', 'repro', '--from', '1s'], '--to repro always exports the whole run'],
  [['--to', 'htm'], 'html'],
  [['--to', 'perfetto', '--from', '2s', '--until', '1s'], 'is later than --until'],
  [['--to', 'shiviz', '--from', '1h'], 'events.jsonl has no events in this time range'],
])('rejects %j', async (flags, says) => {
  expect(await place.refusal(['export', 'events.jsonl', ...flags])).toContain(says);
});

it('refuses a lesson whose solution does not finish its task, and names a task without one', async () => {
  const task = '# T\n\n## One\n\n```step\nscenario: two-generals/intro\ntry: Crash a.\ncheck: crash node:a\n```\n';
  const exported = (text: string) => ['export', place.write('task.md', text), '--to', 'html', '--out', 'task.html'];
  const unfinished = task.replace('try:', 'solution: [{ do: pause, target: b }]\n$&');
  const refusal = 'task.md:6:1: the solution does not finish this task';
  expect(await place.refusal(exported(unfinished))).toContain(refusal);
  expect(await place.refusal(['open', 'task.md', '--port', '0'])).toContain(refusal);
  expect((await place.run(exported(task))).stderr).toContain('task.md:6: this task has no solution');
});

it('turns a lesson with its images into one page, and names an image that it cannot show', async () => {
  const step = '```step\nscenario: two-generals/intro\n```';
  place.write('states.svg', '<svg/>');
  place.write(
    'lesson.md',
    `# Title\n\n## Step\n\n${step}\n\n![States](states.svg) ![Map](https://example.org/map.png)\n`,
  );
  const { status, stderr } = await place.run(['export', 'lesson.md', '--to', 'html', '--out', 'lesson.html']);
  expect(status).toBe(0);
  expect(stderr).toContain('the image "https://example.org/map.png" is not shown');
  expect(readFileSync(place.path('lesson.html'), 'utf8')).toContain(`;base64,${btoa('<svg/>')}`);
  expect(await place.refusal(['export', 'lesson.md', '--to', 'svg'])).toContain('expected html for a lesson');
});
