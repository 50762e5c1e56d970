import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { UsageError } from '../../../../engine/index.js';
import { folderWith, printed, runPrograms } from '../../programs.js';
import { lacksPackages } from '../../test-packages.js';

describe('the modules of a program', () => {
  test('are separate in each process', async () => {
    const files = {
      'main.mjs': `
        import { next } from './a.mjs'; import b from './b.cjs'; import c from './c.json' with { type: 'json' };
        console.log(next(), ++b.n, ++c.list[0].n, import.meta.main);`,
      'a.mjs': 'let n = 0; export const next = () => ++n;',
      'b.cjs': 'exports.n = 0;',
      'c.json': '{ "list": [{ "n": 0 }] }',
    };
    expect(printed(await runPrograms(files, { nodes: 2 }))).toEqual(['1 1 1 true', '1 1 1 true']);
  });

  test("have the names that the process's own files export", async () => {
    const files = {
      'main.mjs': `
        import { writeFileSync } from 'node:fs';
        writeFileSync('made.mjs', 'export const ' + process.env.HOSTNAME + ' = 1;');
        console.log(Object.keys(await import('./all.mjs')).join());`,
      'all.mjs': "export * from './made.mjs'; export const own = 1;",
    };
    expect(printed(await runPrograms(files, { nodes: 2 })).sort()).toEqual(['n1,own', 'n2,own']);
  });

  test('are found by the NODE_PATH with which the process started', async () => {
    const main = `process.env.NODE_PATH = '/later'; console.log((await import('node:module')).default.globalPaths);`;
    const run = await runPrograms({ 'main.mjs': main }, { define: { env: { NODE_PATH: '/first' } } });
    expect(printed(run)).toEqual(["[ '/first' ]"]);
  });

  test.skipIf(lacksPackages)('have separate hooks in each process', async () => {
    const files = {
      'main.js': `
        if (process.env.HOSTNAME === 'n1') require('pirates').addHook((text) => text.replace('plain', 'hooked'));
        setTimeout(() => console.log(require('./a')), 100);`,
      'a.js': `module.exports = 'plain';`,
    };
    const run = await runPrograms(files, { nodes: 2 });
    expect([printed(run, 'n1'), printed(run, 'n2')]).toEqual([['hooked'], ['plain']]);
  });

  test('are the same under the working directory and under __dirname', async () => {
    const files = {
      'main.js': `
        const fs = require('fs'), { resolve } = require('path');
        for (const name of fs.readdirSync('db/migrations')) console.log(require(resolve('db/migrations', name)) === require('./db/migrations/1'));
        fs.writeFileSync('made.js', 'exports.p = require("p")');
        console.log(require('./made') === require(resolve('made')), require('./made').p, require('1').n);
        fs.writeFileSync('uploads/a', 'a');
        fs.writeFileSync(__dirname + '/uploads/b', 'b');
        fs.unlinkSync(__dirname + '/made.js');
        console.log(fs.readdirSync('uploads').join(), fs.readFileSync(__dirname + '/uploads/a', 'utf8'), fs.existsSync('made.js'));
        console.log(fs.existsSync(__dirname + '/db/dev.sqlite'), fs.existsSync('db/dev.sqlite'));
        Promise.all([import(resolve('e.mjs')), import('./e.mjs')]).then(([a, b]) => console.log(a === b));`,
      'db/migrations/1.js': 'exports.n = 1;',
      'db/dev.sqlite': '',
      'uploads/.gitkeep': '',
      'e.mjs': '',
      'node_modules/p/index.js': `module.exports = 'p';`,
    };
    expect(printed(await runPrograms(files, { define: { env: { NODE_PATH: 'db/migrations' } } }))).toEqual([
      'true',
      'true p 1',
      '.gitkeep,a,b a false',
      expect.stringContaining('./db/dev.sqlite starts absent'),
      'true false',
      'true',
    ]);
  });

  test('follow a link with which the program has replaced a file of its project', async () => {
    const files = {
      'main.js': `
        const fs = require('fs'), file = __dirname + '/a.js';
        console.log(require.resolve(file) === file);
        fs.writeFileSync('/tmp/other.js', '');
        fs.unlinkSync(file);
        fs.symlinkSync('/tmp/other.js', file);
        console.log(require.resolve(file));`,
      'a.js': '',
    };
    expect(printed(await runPrograms(files))).toEqual(['true', '/tmp/other.js']);
  });

  test('can be replaced with files, which can import the original', async () => {
    const files = {
      'main.mjs': `import p from 'p'; import user from 'user'; import { v } from '@absent/q'; console.log(p, user, v);`,
      'p.cjs': `module.exports = 'wrapped ' + require('p');`,
      'q.ts': 'export const v: number = 1;',
      'node_modules/p/index.js': `module.exports = 'p';`,
      'node_modules/user/index.js': `module.exports = require('p');`,
    };
    const run = (replace: Record<string, string>) => runPrograms(files, { define: { replace } });
    expect(printed(await run({ p: './p.cjs', '@absent/q': 'q.ts' }))).toEqual(['wrapped p wrapped p 1']);
    expect(() => run({ p: './none.js' })).toThrow(/replace: p: there is no file .*none\.js/);
    expect(() => run({ './p': './p.cjs' })).toThrow('expected the name of a package');
  });

  test.each(['p.cjs', 'p.mjs'])('can be replaced with %s, which gets the original of each service', async (file) => {
    const service = (name: string) => ({
      [`${name}/main.mjs`]: `import p from 'p'; console.log(p);`,
      [`${name}/node_modules/p/index.js`]: `module.exports = 'p of ${name}';`,
    });
    const files = {
      ...service('a'),
      ...service('b'),
      'p.cjs': `module.exports = 'wrapped ' + require('p');`,
      'p.mjs': `import p from 'p'; export default 'wrapped ' + p;`,
    };
    const define = { programs: { a: 'a/main.mjs', b: 'b/main.mjs' }, replace: { p: file } };
    const run = await runPrograms(files, { nodes: ['a', 'b'], define });
    expect(printed(run).sort()).toEqual(['wrapped p of a', 'wrapped p of b']);
  });

  test('can read a large table into a buffer, which starts empty in every run', async () => {
    const files = {
      'main.js': `const fs = require('fs'), table = Buffer.alloc(9e6), fd = fs.openSync(__dirname + '/table', 'r+');
        const read = () => console.log(table[1], fs.readSync(fd, table, 1, 8e6, 2), table.toString('latin1', 1, 3));
        read(); fs.writeSync(fd, 'X', 2); read();`,
      table: 'abcd',
    };
    for (const seed of ['1', '2'])
      expect(printed(await runPrograms(files, {}, { seed })).slice(-2)).toEqual(['0 2 cd', '99 2 Xd']);
  });

  test('know the main module', async () => {
    const files = {
      'main.js': `console.log(require.main === module, module.id, module.parent); require('./a');`,
      'a.js':
        'console.log(require.main === module, require.main === module.parent, process.mainModule.filename === process.argv[1]);',
    };
    expect(printed(await runPrograms(files))).toEqual(['true . null', 'false true true']);
  });

  test('are read again when a scenario is defined anew', async () => {
    const folder = folderWith({
      'main.js': `for (const id of ['./a', './b', './c']) try { console.log(require(id).v); } catch { console.log('none'); }`,
      'a.js': 'exports.v = 1;',
      'c/index.js': 'exports.v = 1;',
    });
    const run = async () => printed(await runPrograms({}, { define: { programs: join(folder, 'main.js') } }));
    expect(await run()).toEqual(['1', 'none', '1']);
    for (const file of ['a.js', 'b.js']) writeFileSync(join(folder, file), 'exports.v = 2;');
    writeFileSync(join(folder, 'c/package.json'), '{ "main": "../a.js" }');
    expect(await run()).toEqual(['2', '2', '2']);
  });

  test('can fall back from a native addon to JavaScript', async () => {
    const files = {
      'main.js': `try { require('./fast'); } catch (error) { console.log(error.code); }`,
      'fast.node': '',
    };
    expect(printed(await runPrograms(files))).toEqual(['ERR_DLOPEN_DISABLED']);
  });

  test.each(['main.js', 'main.mjs'])('cause a violation if %s throws a SyntaxError of its own', async (file) => {
    const { result } = await runPrograms({ [file]: `JSON.parse('{');` });
    expect(result.violations.map(({ property }) => property)).toEqual(['no-exceptions']);
  });
});

describe('a program that cannot be loaded', () => {
  const utf16 = Buffer.from('console.log(1);', 'utf16le').toString('latin1');
  const wrapped = `let addon;\ntry { addon = require('./a.node'); } catch {}\nif (!addon) throw new Error('no binding');`;

  test.each<[string, Record<string, string>, RegExp]>([
    ['a missing package', { 'm.js': `\nrequire('none');` }, /m\.js:2:1: Cannot find module 'none'.*npm install none/],
    [
      'a late import()',
      { 'm.js': `setTimeout(async () => {\nawait import('./none.js'); });` },
      /m\.js:2:7: Cannot find/,
    ],
    ['a missing extension', { 'm.mjs': `\nimport './a';`, 'a.js': '' }, /m\.mjs:2:8: .*full file name: \.\/a\.js$/],
    [
      'a missing export',
      { 'm.ts': `\nimport { b } from './a'; b();`, 'a.ts': 'export {};' },
      /m\.ts:2:10: .*named 'b'/,
    ],
    ['a missing attribute', { 'm.mjs': `import './a.json';`, 'a.json': '1' }, /m\.mjs:1:8: .*type: 'json'/],
    ['bad CommonJS', { 'm.js': `require('./a');`, 'a.js': '\nlet a = ;' }, /a\.js:2:9: syntax error: Unexpected token/],
    ['a bad ES module', { 'm.js': `import 'fs';\nlet a = ;` }, /m\.js:2:9: syntax error: Unexpected token/],
    ['bad TypeScript', { 'm.ts': '\nlet a: = 1;' }, /m\.ts:2:8: syntax error: Type expected \|/],
    ['a bad namespace', { 'm.ts': 'namespace A {}\nlet a: = 1;' }, /m\.ts:2:8: syntax error: Type expected \|/],
    ['bad JSON', { 'm.js': `require('./a');`, 'a.json': '{\n"a": 1,\n}' }, /a\.json:3:1: syntax error/],
    ['a bad package.json', { 'm.js': '', 'package.json': '{,}' }, /package\.json:1:2: syntax error/],
    ['an import in CommonJS', { 'm.cjs': `import 'fs';` }, /m\.cjs:1:1: .*name it \.mjs/],
    ['UTF-16', { 'm.js': utf16 }, /m\.js: .*UTF-16.*save it as UTF-8/],
    ['an addon', { 'm.js': `\nrequire('./a').use();`, 'a.node': '' }, /m\.js:2: n1 uses the native addon .*a\.node/],
    [
      'an addon without a fallback',
      { 'm.js': `require('p').use();`, 'node_modules/p/index.js': wrapped, 'node_modules/p/a.node': '' },
      /m\.js:1: n1 uses the native addon of p/,
    ],
    ['a missing hook', { 'm.mjs': `import { register } from 'module';\nregister('x');` }, /Cannot find package 'x'/],
    ['node:test', { 'm.mjs': `import { test } from 'node:test';\ntest('x');` }, /m\.mjs:2: n1 uses/],
  ])('is bad input: %s', async (_, files, expected) => {
    const error = (await runPrograms(files).catch((thrown: unknown) => thrown)) as UsageError;
    expect(error).toBeInstanceOf(UsageError);
    expect(`${error.message} | ${error.hint}`).toMatch(expected);
  });
});
