import { mkdirSync, symlinkSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { NIGHTLY, sampled } from '../../optional.js';
import { staleStore } from './stale-store.js';
import { startOpen } from './start-open.js';
import { ended, Workplace } from './workplace.js';

type Files = Readonly<Record<string, string>>;

function placeWith(files: Files): Workplace {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  for (const [file, text] of Object.entries(files)) place.write(file, text);
  return place;
}

const rule = (isBroken: boolean): string => `export const readsLocally = ${isBroken};`;
const importing = (specifier: string): string => staleStore({ rule: `import { readsLocally } from '${specifier}';` });
const aliasTo = (file: string): string => JSON.stringify({ compilerOptions: { paths: { '@rule': [file] } } });

describe.each([
  { specifier: './rule.js', source: 'rule.ts', output: 'rule.js' },
  { specifier: './rule', source: 'rule.ts', output: 'rule.js' },
  { specifier: './rule.mjs', source: 'rule.mts', output: 'rule.mjs' },
  { specifier: './rule', source: 'rule/index.ts', output: 'rule/index.js' },
  { specifier: '@rule', source: 'rule.ts', output: 'rule.js' },
])('an import of $specifier', ({ specifier, source, output }) => {
  it.each([true, false])(`means ${source}, and not the old ${output} (broken: %s)`, async (isBroken) => {
    const place = placeWith({
      'store.ts': importing(specifier),
      'tsconfig.json': aliasTo('./rule.js'),
      [source]: rule(isBroken),
      [output]: rule(!isBroken),
    });
    const { status } = await place.run(['fuzz', 'store.ts', '--runs', '2', '--no-shrink']);
    expect(status).toBe(Number(isBroken));
  });
});

describe('fuzz --watch', () => {
  /** Makes each edit after a round. Returns the sign of each round, and all that the command has printed. */
  async function rounds(place: Workplace, edits: readonly Files[], ...flags: string[]) {
    const child = place.start(['fuzz', 'store.ts', '--watch', '-n', '2', '-w', '1', '--no-shrink', ...flags]);
    onTestFinished(() => void child.kill('SIGKILL'));
    const left = [...edits];
    child.stderr!.on('data', (text: Buffer) => {
      if (!text.includes('watching')) return;
      const edit = left.shift();
      if (edit === undefined) child.kill('SIGINT');
      for (const [file, content] of Object.entries(edit ?? {})) place.write(file, content);
    });
    const { stdout, stderr } = await ended(child);
    return { signs: stdout.match(/^[✓✗?](?= store\.ts)/gm), stderr };
  }

  it('follows a workspace package', NIGHTLY, async () => {
    const place = placeWith({
      'store.ts': importing('@acme/rule'),
      'packages/rule/package.json': '{ "name": "@acme/rule", "exports": "./index.ts" }',
      'packages/rule/index.ts': rule(false),
    });
    mkdirSync(place.path('node_modules/@acme'), { recursive: true });
    symlinkSync(place.path('packages/rule'), place.path('node_modules/@acme/rule'));
    expect((await rounds(place, [{ 'packages/rule/index.ts': rule(true) }])).signs).toEqual(['✓', '✗']);
  });

  it('follows the paths of tsconfig.json', NIGHTLY, async () => {
    const rules = { 'good.ts': rule(false), 'bad.ts': rule(true) };
    const place = placeWith({ 'store.ts': importing('@rule'), 'tsconfig.json': aliasTo('./good.ts'), ...rules });
    expect((await rounds(place, [{ 'tsconfig.json': aliasTo('./bad.ts') }])).signs).toEqual(['✓', '✗']);
  });

  it('follows a model in a setting', NIGHTLY, async () => {
    const model = "export { register as model } from 'splitbrain/checkers';";
    const place = placeWith({ 'store.ts': importing('./rule.js'), 'rule.ts': rule(false), 'model.ts': model });
    const { stderr } = await rounds(
      place,
      [{ 'model.ts': 'throw new Error("edited");' }],
      '--set',
      'check.model=./model.ts',
    );
    expect(stderr).toMatch(/watching[^]*has changed[^]*edited/);
  });

  it.each(sampled(['globalThis.rule', 'Math.rule', 'Array.prototype.rule', 'process.env.RULE'], { every: 4 }))(
    'does not carry %s into the next round',
    async (variable) => {
      const kept = (isBroken: boolean): string =>
        `if (${variable} === undefined) Object.defineProperty(${variable.replace(/\.(\w+)$/, ", '$1'")},
           { value: '${isBroken}', writable: true, configurable: true, enumerable: ${variable.includes('env')} });
         export const readsLocally = ${variable} === 'true';`;
      const place = placeWith({ 'store.ts': importing('./rule.js'), 'rule.ts': kept(false) });
      expect((await rounds(place, [{ 'rule.ts': kept(true) }])).signs).toEqual(['✓', '✗']);
    },
  );

  it('keeps its worker if no global has changed, and ignores its own output', NIGHTLY, async () => {
    const loud = (isBroken: boolean): string =>
      `${rule(isBroken)} console.error('thread', process.getBuiltinModule('worker_threads').threadId);`;
    const place = placeWith({ 'store.ts': importing('./rule.js'), 'rule.ts': loud(false) });
    const edits = [{ 'rule.ts': loud(true) }, { 'rule.ts': loud(false) }];
    const { signs, stderr } = await rounds(place, edits, '--junit', 'out.xml');
    expect(signs).toEqual(['✓', '✗', '✓']);
    expect(new Set(stderr.match(/thread \d+/g)).size).toBe(1);
  });
});

it('open shows an edit when the page is loaded again, and builds the page only then', NIGHTLY, async () => {
  const loud = (isBroken: boolean): string => `${rule(isBroken)} console.error('loaded ${isBroken}');`;
  const place = placeWith({ 'store.ts': importing('./rule.js'), 'rule.ts': loud(false) });
  const { url, stop } = await startOpen(place, 'store.ts', '--port', '0');
  const page = async (): Promise<string> => (await fetch(url)).text();
  const first = await page();
  place.write('rule.ts', 'throw new Error("unfinished");');
  expect(await page()).toMatch(/^.*rule\.ts.*unfinished/);
  place.write('rule.ts', loud(true));
  expect((await page()) === first).toBe(false);
  await page();
  expect((await stop()).stderr.match(/loaded \w+/g)).toEqual(['loaded false', 'loaded true']);
});
