import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { chunks, errorOf, readTrace } from '../../analysis/failure-logs/read-trace.js';
import { NIGHTLY } from '../../optional.js';
import { HINT_CASES, PIPE_HINT_CASES, type HintCase } from './import-hints.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const READERS = fileURLToPath(new URL('../../../analysis/failure-logs', import.meta.url));
const PIPE_CHARS = 4_096;

function commandOf(flags: string): string[] {
  const words = flags.split(' ').filter((word) => word !== '');
  return ['import', 'log.txt', '--json', ...words.map((word) => word.replaceAll("'", ''))];
}

async function outputOf({ text, given = '' }: HintCase): Promise<string> {
  place.write('log.txt', text);
  const { stdout, stderr } = await place.run(commandOf(given));
  return stdout + stderr;
}

it.each(HINT_CASES)('the hint $follow works when it is followed (%#)', async (hint) => {
  const { given = '', follow, printed = follow, gives } = hint;
  expect(await outputOf(hint)).toContain(printed);
  const { stdout, stderr, status } = await place.run(commandOf(`${given} ${follow}`));
  expect(status, stderr).toBe(0);
  expect(stdout + stderr).not.toContain('has no effect');
  if (typeof gives === 'string') expect(readFileSync(place.path('x.yaml'), 'utf8')).toContain(gives);
  else expect(JSON.parse(stdout)).toMatchObject(gives);
});

it.each(PIPE_HINT_CASES)('the hint $printed works for a pipe', NIGHTLY, ({ text, printed, follow, gives }) => {
  expect(errorOf(chunks(text, PIPE_CHARS))).toContain(printed);
  expect(readTrace(chunks(text, PIPE_CHARS), follow)).toMatchObject(gives);
});

it('every hint of the readers that says to pass a flag has a case', async () => {
  const outputs = PIPE_HINT_CASES.map(({ text }) => errorOf(chunks(text, PIPE_CHARS)));
  for (const hint of HINT_CASES) outputs.push(await outputOf(hint));
  const files = readdirSync(READERS, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  const hints = files
    .flatMap((file) => readFileSync(join(READERS, file), 'utf8').split(/['"`\n]|\$\{|\}/))
    .filter((text) => /\b(pass|as in|add) (e\.g\. )?--[a-z]/.test(text));
  expect(hints.length).toBeGreaterThan(HINT_CASES.length / 2);
  expect(hints.filter((hint) => !outputs.some((output) => output.includes(hint)))).toEqual([]);
});
