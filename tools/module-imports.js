// The lint plugin that enforces the import rules of docs/internals/architecture.md.

import path from 'node:path';
import { folderOrder } from './folder-order.js';

/** The modules that run inside a simulation and must be deterministic. */
export const sandbox = [
  'base',
  'engine',
  'protocols',
  'checkers',
  'harness',
  'scenarios',
  'analysis/diagnosis',
  'analysis/search',
];
const before = (/** @type {string} */ module) => sandbox.slice(0, sandbox.indexOf(module));
const reporting = [...sandbox, 'analysis/report'];
const portable = [...reporting, 'teaching'];
const inNode = [...portable, 'analysis/failure-logs', 'base/node', 'programs', 'programs/web/self', 'programs/web'];

/**
 * The imports allowed in each module: other modules, modules whose types only may be imported, packages, and `node:*`.
 * @type {Record<string, { modules: string[], types?: string[], packages: string[], node?: boolean }>}
 */
export const mayImport = {
  base: { modules: [], packages: ['fast-string-truncated-width'] },
  'base/node': { modules: ['base'], packages: [], node: true },
  engine: { modules: ['base'], packages: ['seedrandom/lib/alea.js', 'immer'] },
  protocols: { modules: ['engine'], packages: [] },
  checkers: { modules: ['base'], types: ['engine'], packages: [] },
  harness: { modules: ['base', 'engine', 'protocols', 'checkers'], packages: ['immer', 'zod', 'yaml', 'acorn'] },
  scenarios: { modules: ['base', 'engine', 'protocols', 'checkers', 'harness'], packages: [] },
  'analysis/failure-logs': { modules: ['base', 'engine', 'checkers', 'harness'], packages: ['luxon', 'papaparse'] },
  'analysis/diagnosis': { modules: before('analysis/diagnosis'), packages: ['immer'] },
  'analysis/search': { modules: before('analysis/search'), packages: ['immer'] },
  'analysis/report': {
    modules: [...sandbox, 'analysis/failure-logs'],
    packages: ['immer', 'preact', 'preact/jsx-runtime', 'preact-render-to-string', 'zod'],
  },
  teaching: { modules: reporting, packages: ['marked', 'zod'] },
  visualizer: {
    modules: portable,
    packages: [
      'immer',
      'preact',
      'preact/hooks',
      'preact/jsx-runtime',
      '@preact/signals',
      'sucrase',
      'acorn',
      '@jridgewell/trace-mapping',
      '@codemirror/autocomplete',
      '@codemirror/commands',
      '@codemirror/lang-javascript',
      '@codemirror/language',
      '@codemirror/state',
      '@codemirror/view',
      '@lezer/highlight',
      'gifenc',
      'virtual:view-loaders',
      'zod',
    ],
  },
  programs: {
    modules: ['base', 'base/node', 'engine'],
    packages: [
      'seedrandom/lib/alea.js',
      'sucrase',
      'acorn',
      'cjs-module-lexer',
      'unbash',
      'typescript',
      'dotenv',
      'node-forge',
      'letterparser',
      'zod',
      '@jridgewell/sourcemap-codec',
    ],
    node: true,
  },
  'programs/web/self': { modules: reporting, packages: ['preact', 'preact/jsx-runtime'] },
  'programs/web': {
    modules: ['base', 'base/node', 'engine', 'programs', 'harness', 'programs/web/self'],
    packages: ['fengari', 'letterparser', 'zod'],
    node: true,
  },
  host: {
    modules: inNode,
    packages: [
      'jiti',
      'minizlib',
      'xz-decompress',
      'acorn',
      'ast-v8-to-istanbul',
      '@resvg/resvg-js',
      'bullmq',
      'ioredis',
      'yaml',
      'zod',
    ],
    node: true,
  },
  'host/cli/init': {
    modules: [...inNode, 'host'],
    packages: ['yaml', 'zod', 'openapi-sampler', 'har-schema', '@cfworker/json-schema'],
    node: true,
  },
  'host/cli': { modules: [...inNode, 'host', 'host/cli/init'], packages: ['commander', 'yaml', 'zod'], node: true },
  'host/api': { modules: [...inNode, 'host'], packages: ['fast-check', 'vitest'], node: true },
};

const searchEntry = 'harness/search-entry.js';

/** The folders of the extension for programs. */
const extension = /^(programs|host\/programs|host\/cli\/init)\//;

/** The only files of the extension from which the rest of host/ may import values. */
export const extensionEntries = [
  'programs/index.js',
  'programs/javascript/loader/index.js',
  'programs/web/index.js',
  'programs/web/self/index.js',
  'host/programs/index.js',
  'host/programs/yaml-programs.js',
  'host/programs/real/maelstrom/maelstrom-job.js',
  'host/cli/init/init.js',
];

const message = {
  type: 'problem',
  schema: [],
  messages: {
    ourselves: "Import splitbrain's own files by relative path, not by package name.",
    module: '{{ from }} may not import {{ to }} (see docs/internals/architecture.md).',
    typesOnly: '{{ from }} may import only types from {{ to }}: use `import type { … }`.',
    protocol: 'A protocol may not import another protocol. Move shared code to protocols/parts/.',
    folder: '{{ from }} may import only types from {{ to }}, which is not before it in tools/folder-order.js.',
    entryPoint: "Protocols must import the engine through '../../engine/index.js', which is all that users can reach.",
    searchEntry: 'The search imports the harness only through harness/search-entry.ts.',
    extension: 'The host reaches the code for programs only through the entry files in tools/module-imports.js.',
    system: 'Every kind of process uses programs/system/, so it may not import the rest of programs/.',
    node: 'Only base/node/, programs/ and host/ may import node:*; the other modules also run in browsers.',
    package: '{{ from }} may not import the package {{ to }}; the list is in tools/module-imports.js.',
    dynamic: 'Dynamic imports are not allowed here: simulation code must be loaded before a run starts.',
  },
};

/**
 * An import or export in the syntax tree.
 * @typedef {object} ImportNode
 * @property {{ type: string, value: string }} source
 * @property {string} [importKind]
 * @property {string} [exportKind]
 * @property {ImportNode[]} [specifiers]
 */

/** Checks resolved paths, because a pattern on the import string would confuse engine/ with protocols/x/engine/. */
const moduleImports = {
  meta: message,
  /** @param {{ cwd: string, filename: string, report(problem: object): void }} context */
  create(context) {
    const file = path.relative(context.cwd, context.filename).split(path.sep).join('/');
    const from = moduleOf(file);
    if (from === undefined) return {};
    const allowed = /** @type {(typeof mayImport)[string]} */ (mayImport[from]);

    /** @type {(node: ImportNode, source: string, typeOnly: boolean) => void} */
    function check(node, source, typeOnly) {
      const problem = source.startsWith('.') ? relativeImport(source, typeOnly) : packageImport(source);
      if (problem !== null) context.report({ node, ...problem });
    }

    /** @type {(source: string, typeOnly: boolean) => object | null} */
    function relativeImport(source, typeOnly) {
      const target = path.posix.normalize(path.posix.join(path.posix.dirname(file), source));
      const to = moduleOf(target) ?? target.replace(/\/.*/, '');
      if (from === 'protocols' && to === 'engine' && target !== 'engine/index.js') return { messageId: 'entryPoint' };
      if (from === 'analysis/search' && to === 'harness' && target !== searchEntry) return { messageId: 'searchEntry' };
      if (file.startsWith('programs/system/') && /^programs\/(?!system\/)/.test(target)) return { messageId: 'system' };
      if (!typeOnly && bypassesEntries(file, target)) return { messageId: 'extension' };
      if (to === from) return from === 'protocols' ? betweenProtocols(target) : betweenFolders(target, typeOnly);
      if (allowed.modules.includes(to)) return null;
      if (!allowed.types?.includes(to)) return { messageId: 'module', data: { from, to } };
      return typeOnly ? null : { messageId: 'typesOnly', data: { from, to } };
    }

    /** @type {(target: string, typeOnly: boolean) => object | null} */
    function betweenFolders(target, typeOnly) {
      const order = folderOrder[/** @type {string} */ (from)];
      const [here, there] = [file, target].map((one) => one.split('/').slice(1, -1)[0]);
      if (order === undefined || typeOnly || here === undefined || there === undefined || here === there) return null;
      const isEarlier = order.slice(0, Math.max(0, order.indexOf(here))).includes(there);
      return isEarlier ? null : { messageId: 'folder', data: { from: `${from}/${here}`, to: `${from}/${there}` } };
    }

    function betweenProtocols(/** @type {string} */ target) {
      const [, here] = file.split('/');
      const [, there] = target.split('/');
      // Files directly in protocols/ may import every protocol.
      const isList = file.split('/').length === 2;
      return isList || there === here || there === 'parts' ? null : { messageId: 'protocol' };
    }

    function packageImport(/** @type {string} */ source) {
      if (source === 'splitbrain' || source.startsWith('splitbrain/')) return { messageId: 'ourselves' };
      if (source.startsWith('node:')) return allowed.node ? null : { messageId: 'node' };
      return allowed.packages.includes(source) ? null : { messageId: 'package', data: { from, to: source } };
    }

    const declared = (/** @type {ImportNode} */ node) => {
      if (node.source) check(node, node.source.value, isTypeOnly(node));
    };
    return {
      ImportDeclaration: declared,
      ExportNamedDeclaration: declared,
      ExportAllDeclaration: declared,
      TSImportType: (/** @type {ImportNode} */ node) => check(node, node.source.value, true),
      ImportExpression(/** @type {ImportNode} */ node) {
        if (!allowed.node && from !== 'visualizer' && file !== 'scenarios/generated/loaders.ts')
          context.report({ node, messageId: 'dynamic' });
        else if (node.source.type === 'Literal') check(node, String(node.source.value), false);
      },
    };
  },
};

function bypassesEntries(/** @type {string} */ file, /** @type {string} */ target) {
  const isRestOfHost = file.startsWith('host/') && !extension.test(file);
  return isRestOfHost && extension.test(target) && !extensionEntries.includes(target);
}

function isTypeOnly(/** @type {ImportNode} */ node) {
  if (node.importKind === 'type' || node.exportKind === 'type') return true;
  const specifiers = node.specifiers ?? [];
  return specifiers.length > 0 && specifiers.every((one) => one.importKind === 'type' || one.exportKind === 'type');
}

/** Returns the innermost module that contains a file, or undefined for tests, benchmarks and tool configuration. */
function moduleOf(/** @type {string} */ file) {
  if (/(^|\/)(vite|vitest)\.config\.[jt]s$/.test(file)) return undefined;
  const containing = Object.keys(mayImport).filter((module) => file.startsWith(`${module}/`));
  return containing.sort((a, b) => b.length - a.length)[0];
}

export default { meta: { name: 'layers' }, rules: { 'module-imports': moduleImports } };
