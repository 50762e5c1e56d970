import type { Fixture } from './same-as-node.js';

const NAMING = 'module.exports = __filename;';

/** Returns the same two hooks with or without `async` and `await`. */
const hooksWith = (kind: string, wait: string): string => `
  ${kind} function resolve(specifier, context, next) {
    if (specifier === 'virtual${kind}') return { url: 'virtual:${kind}', shortCircuit: true };
    return next(specifier.replace('~', '.'));
  }
  ${kind} function load(url, context, next) {
    if (url.startsWith('virtual:')) return { format: 'module', source: 'export { sep } from "node:path"', shortCircuit: true };
    if (!url.includes('changed')) return next(url, context);
    const loaded = ${wait} next(url, url.endsWith('.txt') ? { format: 'module' } : context);
    return { ...loaded, source: String(loaded.source).replace('VALUE', value) };
  }`;

const SYNCHRONOUS_HOOKS: Fixture = {
  'main.mjs': `
    import { createRequire, registerHooks } from 'node:module';
    const value = 7;
    ${hooksWith('', '')}
    const hooks = registerHooks({ resolve, load });
    const require = createRequire(import.meta.url);
    log(require('~/changed.cjs'), (await import('~/changed.mjs')).default, (await import('virtual')).sep, require('path').sep);
    hooks.deregister();
    log(await import('~/changed.cjs').catch((error) => error.code));`,
  'changed.cjs': 'module.exports = VALUE;',
  'changed.mjs': 'export default VALUE;',
};

/** The fixtures share a process, so each removes its hooks. Those of the last one cannot be removed. */
export const HOOK_FIXTURES: Record<string, Fixture> = {
  'the order of the calls': {
    'main.js': `
      const Module = require('module');
      const members = [[Module, '_load _resolveFilename _resolveLookupPaths _findPath _nodeModulePaths'], [Module.prototype, 'require load _compile'], [require.extensions, '.js .json']];
      const restores = members.flatMap(([owner, names]) => names.split(' ').map((name) => {
        const original = owner[name];
        owner[name] = function (...args) { log(name, args.find((one) => typeof one === 'string')); return original.apply(this, args); };
        return () => (owner[name] = original);
      }));
      log(require('p'), require('./a.json'), require.resolve('./b'));
      restores.forEach((restore) => restore());`,
    'node_modules/p/index.js': NAMING,
    'a.json': '1',
    'b.js': '',
  },
  'extensions and transforms': {
    'main.js': `
      const { extensions } = require, js = extensions['.js'];
      extensions['.txt'] = (module, file) => (module.exports = require('fs').readFileSync(file, 'utf8'));
      extensions['.my.txt'] = (module) => (module.exports = 'longest');
      extensions['.js'] = (module, file) => {
        const compile = module._compile;
        module._compile = (text) => compile.call(module, text.replace('@@', '42'), file);
        js(module, file);
      };
      log(require('./a'), require('./b.my.txt'), require('./c'));
      extensions['.js'] = js;
      delete extensions['.txt'];
      attempt(() => require('./d'));`,
    'a.txt': 'text',
    'a/index.js': '',
    'b.my.txt': '',
    'c.js': 'module.exports = @@;',
    'd.txt': '',
  },
  'aliases, mocks and search paths': {
    'main.js': `
      const Module = require('module'), { _resolveFilename, _load } = Module;
      Module._resolveFilename = (name, ...rest) => _resolveFilename(name.replace('@', __dirname), ...rest);
      Module._load = (name, ...rest) => (name === 'mock' ? 'mocked' : _load(name, ...rest));
      require.cache.os = { exports: 'no os', loaded: true };
      log(require('@/lib/a'), require.resolve('@/lib/a'), require('mock'), require('os'), require('node:os').EOL);
      delete require.cache.os;
      Object.assign(Module, { _resolveFilename, _load });
      attempt(() => require('a'));
      module.paths.push(__dirname + '/lib');
      process.env.NODE_PATH = __dirname + '/global';
      Module._initPaths();
      log(require('a'), require('b'), Module._findPath('a', [__dirname, __dirname + '/lib']), Module._findPath('none', [__dirname]));
      log(_resolveFilename('./a', { id: __dirname + '/lib/x.js', filename: __dirname + '/lib/x.js', paths: [] }));`,
    'lib/a.js': NAMING,
    'global/b.js': NAMING,
  },
  'generated files and data URLs': {
    'main.mjs': `
      import fs from 'node:fs';
      import { createRequire } from 'node:module';
      const require = createRequire(import.meta.url), folder = import.meta.dirname + '/node_modules/made';
      fs.mkdirSync(folder, { recursive: true });
      fs.writeFileSync(folder + '/package.json', '{ "exports": "./a.js", "type": "module" }');
      fs.writeFileSync(folder + '/a.js', 'export { b } from "./link.cjs"');
      fs.writeFileSync(folder + '/b.cjs', 'exports.b = [__filename, require("../../c.cjs")]');
      fs.symlinkSync('b.cjs', folder + '/link.cjs');
      log((await import('made')).b, (await import('data:text/javascript,export { sep } from "path"')).sep);
      for (const text of ['exports.v = 1', '']) {
        fs.writeFileSync(require.resolve('./c.cjs'), text);
        delete require.cache[require.resolve('./c.cjs')];
        log(require('./c.cjs'));
      }
      fs.rmSync(folder, { recursive: true });`,
    'c.cjs': '',
  },
  'module.registerHooks': SYNCHRONOUS_HOOKS,
  'the wrapper': {
    'main.js': `
      const { wrapper } = require('module'), [head] = wrapper;
      wrapper[0] += 'const injected = 5;';
      log(require('./a'));
      wrapper[0] = head;`,
    'a.js': 'exports.value = injected;',
  },
  'module.register': {
    'main.mjs': `
      import { register } from 'node:module';
      register('./hooks.mjs', { parentURL: import.meta.url, data: 8 });
      log({ ...(await import('~/a.mjs')) });
      await attempt(() => import('~/none.mjs'));`,
    'hooks.mjs': `let value; export const initialize = (data) => void (value = data); export { resolve, load }; ${hooksWith('async', 'await')}`,
    'a.mjs': `export * from '~/changed.txt'; export * from 'virtualasync'; export { b } from '~/b.cjs'; import './a.mjs';`,
    'b.cjs': 'exports.b = 1;',
    'changed.txt': 'export const value = VALUE;',
  },
};
