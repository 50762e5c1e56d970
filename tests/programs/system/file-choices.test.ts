import { describe, expect, test } from 'vitest';
import type { Scenario } from '../../../harness/index.js';
import { printed, scenarioOf, type Setup } from '../programs.js';
import { BUILD_MS, lacksGo } from '../wasm/probes.js';
import { durableLog } from './durable-log.js';
import { lastLinesOf, runsOf } from './seed-outputs.js';

const PRELUDE = `
  import fs from 'node:fs';
  const { promises } = fs;
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const codeOf = (promise) => promise.then(() => 'ok', (error) => error.code);
  const namesIn = async (path) => { let names = ''; for await (const { name } of await promises.opendir(path)) names += name; return names; };
  const makeFolder = () => { for (const name of 'abc') fs.mkdirSync('d/' + name, { recursive: true }); };`;
const FULL_DISK: Setup = { faults: [{ do: 'disk', how: 'full', target: 'n1', at: '1s' }] };

const scenarioFor = (main: string, setup?: Setup): Scenario => scenarioOf({ 'main.mjs': PRELUDE + main }, setup);

/** Expects the last lines that the seeds give. The first is the only one with default choices, and in version 5. */
async function expectChoice(scenario: Scenario, outcomes: readonly string[], seeds = 40): Promise<void> {
  expect(await lastLinesOf(scenario, seeds)).toEqual(outcomes.toSorted());
  expect(await lastLinesOf(scenario, 1, { choices: { missing: 'default' } })).toEqual([outcomes[0]]);
}

describe('an asynchronous file call', () => {
  test('can deliver a stale result', async () => {
    const main = `fs.writeFileSync('n', '0');
      const add = async () => fs.writeFileSync('n', String(Number(await promises.readFile('n', 'utf8')) + 1));
      await Promise.all([add(), add()]);
      console.log(fs.readFileSync('n', 'utf8'));`;
    await expectChoice(scenarioFor(main), ['2', '1']);
  });

  test.skipIf(lacksGo)(
    'has its counterpart in Go, where a preemption follows a read',
    { timeout: BUILD_MS },
    async () => {
      expect(await lastLinesOf(durableLog('go run . race'), 40)).toEqual(['1', '2']);
    },
  );

  test('can take effect within the callback that has started it', async () => {
    const main = "fs.mkdir('d', () => {}); console.log(fs.existsSync('d'));";
    await expectChoice(scenarioFor(main), ['false', 'true']);
  });

  test('reads no more of a file than its size at first', async () => {
    const main = `fs.writeFileSync('n', '9');
      const file = await promises.open('n');
      const reading = file.readFile('utf8');
      fs.write(fs.openSync('n', 'r+'), '10', () => {});
      console.log(await reading);`;
    expect(await lastLinesOf(scenarioFor(main), 60)).toEqual(['1', '10', '9']);
  });

  test('is completed by an exit, which after writeFile leaves an empty file', async () => {
    const main = `if (fs.existsSync('n')) console.log(JSON.stringify(fs.readFileSync('n', 'utf8')));
      else { fs.writeFileSync('n', 'old'); fs.writeFile('n', 'new', () => {}); process.exit(1); }`;
    const scenario = scenarioFor(main, { define: { onFailure: 'restart' } });
    expect(await lastLinesOf(scenario, 4)).toEqual(['""']);
  });

  test('never runs the filter of cp within another callback', async () => {
    const main = `makeFolder();
      let isInside = true;
      const copying = promises.cp('d', 'e', { recursive: true, filter: () => (console.log(isInside), false) });
      for (let i = 0; i < 20; i++) fs.existsSync('e');
      isInside = false;`;
    expect(await lastLinesOf(scenarioFor(main), 4)).toEqual(['false']);
  });

  test.each([
    [0, ['ENOTEMPTY', 'ok']],
    [1, ['ok']],
  ])('that removes a tree with %i retries, while a file is added, gives %j', async (maxRetries, outcomes) => {
    const main = `makeFolder();
      const removal = codeOf(promises.rm('d', { recursive: true, maxRetries }));
      await codeOf(promises.writeFile('d/new', ''));
      console.log(await removal);`;
    expect(await lastLinesOf(scenarioFor(`const maxRetries = ${maxRetries}; ${main}`), 40)).toEqual(outcomes);
  });
});

describe('a directory', () => {
  const ORDERS = ['abc', 'acb', 'bac', 'bca', 'cab', 'cba'];

  test.each([
    ['opendir', "console.log(await namesIn('d'))"],
    [
      'cp',
      "let names = ''; fs.cpSync('d', 'e', { recursive: true, filter: (path) => (names += path.slice(2), true) }); console.log(names)",
    ],
  ])('is listed in any order by %s', async (_, main) => {
    await expectChoice(scenarioFor(`makeFolder(); ${main}`), ORDERS);
  });

  test("is sorted by readdir, whose promise form visits the last subdirectory first, as Node's does", async () => {
    const main = `for (const path of ['d/b/y', 'd/a/x']) fs.mkdirSync(path, { recursive: true });
      console.log(...fs.readdirSync('d', { recursive: true }), '|', ...(await promises.readdir('d', { recursive: true })));`;
    expect(await lastLinesOf(scenarioFor(main), 8)).toEqual(['a b a/x b/y | a b b/y a/x']);
  });

  test('keeps its order when an entry is added, and the output names an unsorted order once', async () => {
    const main = `makeFolder();
      const before = await namesIn('d');
      fs.mkdirSync('d/z');
      console.log(before, (await namesIn('d')).replace('z', ''));`;
    for (const lines of (await runsOf(scenarioFor(main), 8)).map((run) => printed(run))) {
      const [before, after] = lines.pop()!.split(' ') as [string, string];
      expect(after).toBe(before);
      if (before !== 'abc')
        expect(lines).toEqual([`note: the disk lists /data/d in the order ${before.split('').join(', ')}`]);
    }
  });

  test.skipIf(lacksGo)("is listed in any order by Go's Readdirnames", { timeout: BUILD_MS }, async () => {
    await expectChoice(
      durableLog('go run . list'),
      ORDERS.map((order) => `[${order.split('').join(' ')}] a`),
    );
  });
});

describe('a write to a full disk', () => {
  const writing = (oldBytes: number, write: string): Scenario =>
    scenarioFor(
      `const file = await promises.open('f', 'a');
      await file.write(Buffer.alloc(${oldBytes}));
      await sleep(2000);
      console.log(await ${write}, fs.statSync('f').size);`,
      FULL_DISK,
    );
  const write = (bytes: number): string =>
    `file.write(Buffer.alloc(${bytes})).then(({ bytesWritten }) => bytesWritten, (error) => error.code)`;

  test('can stop at the end of any page, without an error', async () => {
    await expectChoice(writing(3000, write(6000)), ['ENOSPC 3000', '1096 4096', '5192 8192']);
  });

  test('can cut a short record anywhere, unless no page could end within it', async () => {
    await expectChoice(writing(30, write(3)), ['ENOSPC 30', '1 31', '2 32']);
    expect(await lastLinesOf(writing(512, write(512)), 8)).toEqual(['ENOSPC 512']);
    expect(await lastLinesOf(writing(0, write(30)), 8)).toEqual(['ENOSPC 0']);
  });

  test('lists the limit if it cannot be short', async () => {
    const limitsOf = async (bytes: number) => (await runsOf(writing(0, write(bytes)), 1))[0]!.result.reportedNotChecked;
    expect(await limitsOf(30)).toMatchObject([{ check: 'short writes' }]);
    expect(await limitsOf(6000)).toBeUndefined();
  });

  test('can leave an empty file, or follow its creation with a prefix', async () => {
    const create = `await sleep(2000);
      console.log(await codeOf(promises.writeFile('f', Buffer.alloc(6000))), fs.existsSync('f') && fs.statSync('f').size);`;
    await expectChoice(scenarioFor(create, FULL_DISK), ['ENOSPC false', 'ENOSPC 0', 'ENOSPC 4096']);
  });

  test.each([
    ['appendFile', "codeOf(promises.appendFile('f', Buffer.alloc(3000)))"],
    [
      'a stream',
      "new Promise((resolve) => fs.createWriteStream('f', { flags: 'a' }).end(Buffer.alloc(3000), (error) => resolve(error?.code)))",
    ],
  ])('is continued by %s, which fails and leaves the prefix', async (_, call) => {
    await expectChoice(writing(3000, call), ['ENOSPC 3000', 'ENOSPC 4096']);
  });

  test.skipIf(lacksGo)('returns a count with its error in Go', { timeout: BUILD_MS }, async () => {
    const outcomes = ['0 0', '4096 4096'].map((sizes) => `${sizes} write f: no space left on device`);
    await expectChoice(durableLog('go run . fill', FULL_DISK), outcomes);
  });
});
