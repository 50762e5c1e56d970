import { spawnSync } from 'node:child_process';
import { builtinModules } from 'node:module';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { REAL_MEMBERS } from '../../../../programs/javascript/built-ins/real-members.js';
import { IMITATED_GLOBALS, REAL_GLOBALS } from '../../../../programs/javascript/globals/unknown-globals.js';
import { folderWith, runPrograms } from '../../programs.js';
import { NIGHTLY } from '../../../optional.js';
import { evaluate, inFreshNode } from './results.js';

const COMMAND = fileURLToPath(new URL('../../../../bin/splitbrain.js', import.meta.url));
const SHARED_MEMBERS = fileURLToPath(new URL('shared-members.cjs', import.meta.url));

/** These modules are refused as a whole. Loading most of them has effects, so the simulator never reads their members. */
const REFUSED = /^(_tls_\w+|domain|ffi|repl|test|test\/reporters|trace_events|wasi)$/;
const MODULES = builtinModules.map((name) => name.replace('node:', '')).filter((name) => !REFUSED.test(name));

/** Lists the public members of each module, and of each imitated object with its prototypes, as `owner.name`. */
const MEMBERS = `
  // This adds defaultCipherList to node:constants.
  require('crypto');
  const [fs, sqlite] = [require('fs'), require('node:sqlite')];
  const database = new sqlite.Database(':memory:');
  const owners = {
    ...Object.fromEntries(${JSON.stringify(MODULES)}.map((name) => [name, require('node:' + name)])),
    performance, navigator, webcrypto: crypto, subtle: crypto.subtle, features: process.features, Intl,
    Stats: fs.statSync('/tmp'), StatFs: fs.statfsSync('/tmp'), Dir: fs.opendirSync('/tmp'),
    Dirent: fs.readdirSync(__dirname, { withFileTypes: true })[0], FileHandle: await fs.promises.open(__filename),
    Database: database, Statement: database.prepare('select 1'), mark: performance.mark('a'),
    Resolver: new (require('dns').Resolver)(), PerformanceObserver: new PerformanceObserver(() => {}),
  };
  const namesOf = (owner) => owner === null || owner === Object.prototype || owner === Function.prototype
    ? [] : [...Reflect.ownKeys(owner), ...namesOf(Object.getPrototypeOf(owner))];
  const isPublic = (key) => key === Symbol.dispose || key === Symbol.asyncDispose
    || (typeof key === 'string' && !/^(_|constructor$)/.test(key));
  return Object.entries(owners).flatMap(([name, owner]) => namesOf(owner).filter(isPublic).map((key) => name + '.' + String(key)));`;

describe('compared with the running Node', () => {
  test('a program finds every public member, and no other', async () => {
    const real = new Set(inFreshNode(MEMBERS) as string[]);
    const simulated = new Set((await evaluate(MEMBERS)) as string[]);
    expect([...simulated.difference(real)]).toEqual([]);
    expect([...real.difference(simulated)]).toEqual([
      // These flags are 0, except on Windows.
      ...['TEMPORARY', 'SHORT_LIVED', 'SEQUENTIAL', 'RANDOM'].map((flag) => `constants.UV_FS_O_${flag}`),
      // These are undocumented or deprecated.
      'process.moduleLoadList',
      'process.domain',
      'FileHandle.getAsyncId',
    ]);
  });

  test('every listed member and global exists', () => {
    const listed = Object.entries(REAL_MEMBERS).flatMap(([module, names]) =>
      names.split(/\s+/).map((name) => [module, name]),
    );
    const body = `return [
      ...${JSON.stringify(listed)}.filter(([module, name]) => !name.endsWith('*') && !Object.hasOwn(require(module), name)),
      ...${JSON.stringify([...REAL_GLOBALS, ...IMITATED_GLOBALS])}.filter((name) => !(name in globalThis)),
    ];`;
    expect(inFreshNode(body)).toEqual([]);
  });

  // At run time, an addition to a shared class cannot be told from a polyfill of the scenario file, which must work.
  // If this test fails on a new Node, patch or refuse each added member that is not pure, and then update the file.
  test('the classes and modules that programs share have only the members that we have reviewed', async () => {
    const names = JSON.stringify({ globals: REAL_GLOBALS, modules: REAL_MEMBERS });
    const lines = inFreshNode(`return require(${JSON.stringify(SHARED_MEMBERS)})(${names});`) as string[];
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('shared-members.txt');
  });
});

describe('a member that is neither pure nor imitated', () => {
  test.each([
    ['zlib.ZipFile', "require('zlib').ZipFile.openSync('a.zip', { writable: true })"],
    ['zlib.ZipEntry', "require('zlib').ZipEntry.createSync('a', Buffer.from('a'))"],
    ['util.throttle', "require('util').throttle(() => {}, 1, 200)"],
    ['perf_hooks.createSlidingWindowHistogram', "require('perf_hooks').createSlidingWindowHistogram({})"],
    ['net.BoundSocket', "new (require('net').BoundSocket)()"],
    ['fs.mkstempSync', "require('fs').mkstempSync('a')"],
    ['fs.promises.mkstemp', "require('fs').promises.mkstemp('a')"],
    ['fs.readFile with the option buffer', "require('fs').readFileSync(__filename, { buffer: Buffer.alloc(999) })"],
    ['module.findPackageJSON', "require('module').findPackageJSON(__filename)"],
    ['process.setuid', 'process.setuid(1)'],
    ['navigator.locks', "navigator.locks.request('a', () => {})"],
    ['crypto.subtle.encapsulateBits', 'crypto.subtle.encapsulateBits()'],
    ['PerformanceMark', "new PerformanceMark('a')"],
    ['sessionStorage', "sessionStorage.getItem('a')"],
    ['sessionStorage', "sessionStorage.owner = 'a'"],
  ])('%s is refused with its line', async (what, use) => {
    await expect(runPrograms(`\ntry { ${use}; } catch {}`)).rejects.toThrow(`main.js:2: n1 uses ${what}, which`);
  });

  test('is one of these', async () => {
    const body = `const owners = { globalThis, navigator, subtle: crypto.subtle, performance };
      for (const name of ${JSON.stringify(MODULES)}) owners[name] = require('node:' + name);
      const isRefused = (owner, key) => owner[key]?.anyMember?.anyOther !== undefined;
      const keysOf = (owner) => [owner, Object.getPrototypeOf(owner) ?? {}].flatMap(Object.getOwnPropertyNames);
      return Object.entries(owners).flatMap(([name, owner]) => {
        const keys = keysOf(owner).filter((key) => !/^(arguments|caller|sessionStorage)$/.test(key) && isRefused(owner, key));
        return keys.length === 0 ? [] : name + ': ' + keys.join(' ');
      });`;
    expect(await evaluate(body)).toMatchInlineSnapshot(`
      [
        "globalThis: PerformanceMark",
        "navigator: locks",
        "subtle: getPublicKey encapsulateBits encapsulateKey decapsulateBits decapsulateKey",
        "console: context",
        "diagnostics_channel: boundedChannel BoundedChannel",
        "fs: mkstemp mkstempSync openAsBlobSync",
        "fs/promises: mkstemp",
        "inspector: console Network NetworkResources DOMStorage",
        "inspector/promises: console Network NetworkResources DOMStorage",
        "module: findPackageJSON stripTypeScriptTypes",
        "net: _TransferredBoundSocket BoundSocket",
        "perf_hooks: PerformanceMark createSlidingWindowHistogram",
        "process: addUncaughtExceptionCaptureCallback initgroups setgroups setegid seteuid setgid setuid",
        "sys: throttle setTraceSigInt",
        "tls: getCertificateCompressionAlgorithms convertALPNProtocols",
        "util: throttle setTraceSigInt",
        "v8: setHeapProfileNearHeapLimit isStringOneByteRepresentation startHeapProfile",
        "zlib: ZipEntry ZipFile ZipBuffer createZipArchive createZipArchiveSync zipFiles getMaxZipContentSize setMaxZipContentSize",
        "sea: getAssetKeys",
      ]
    `);
  });

  test('can be tested for, copied, extended, promisified and replaced', async () => {
    const body = `const [util, zlib] = [require('util'), require('zlib')];
      for (const name of ${JSON.stringify(MODULES)}) ({ ...require('node:' + name) });
      class Archive extends zlib.ZipFile {}
      util.promisify(util.throttle);
      const found = [typeof util.throttle, typeof sessionStorage.getItem, 'locks' in navigator, typeof localStorage];
      util.throttle = () => 'mine';
      return [...found, util.throttle()];`;
    expect(await evaluate(body)).toEqual(['function', 'function', true, 'undefined', 'mine']);
  });
});

test('what a later Node adds is refused, and what it removes is absent', NIGHTLY, () => {
  const cwd = folderWith({
    'later-node.cjs': `const leak = () => 'the real machine';
      for (const name of ['zlib', 'fs', 'process']) require(name).added = leak;
      Object.defineProperty(globalThis, 'Added', { value: leak, writable: true, configurable: true });
      require('os').cores = 64;
      delete require('zlib').crc32c;`,
    'main.cjs': `console.log('removed:', 'crc32c' in require('zlib'));
      const owners = { zlib: require('zlib'), fs: require('fs'), process };
      const uses = { global: () => Added(), number: () => require('os').cores, twin: () => ({ ...require('os') }) };
      (uses[process.env.USE] ?? (() => owners[process.env.USE].added()))();`,
    'a.yaml': '{ name: a, summary: a, programs: ./main.cjs, nodes: 1, until: 1ms }',
  });
  const outcomeOf = (use: string): string => {
    const args = ['-r', './later-node.cjs', COMMAND, 'run', 'a.yaml', '--logs', '--set', `env.USE=${use}`];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    return `${status} ${/main\.cjs:\d: n1 uses [\w.]+|removed: \w+/.exec(stderr + stdout)?.[0]}`;
  };
  expect(['twin', 'zlib', 'fs', 'process', 'global', 'number'].map(outcomeOf)).toEqual([
    '0 removed: false',
    '2 main.cjs:4: n1 uses zlib.added',
    '2 main.cjs:4: n1 uses fs.added',
    '2 main.cjs:4: n1 uses process.added',
    '2 main.cjs:3: n1 uses Added',
    '2 main.cjs:3: n1 uses os.cores',
  ]);
});
