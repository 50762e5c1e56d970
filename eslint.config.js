// Enforces the import and determinism rules of docs/internals/architecture.md. tests/tidy/lint-rules.test.ts breaks
// each rule once.

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import tseslint from 'typescript-eslint';

const root = path.dirname(fileURLToPath(import.meta.url));
/** The modules that run inside a simulation and must be deterministic. */
const sandbox = ['engine', 'protocols', 'checkers', 'scenarios', 'search'];
const portable = [...sandbox, 'report', 'teaching'];
const inNode = portable.toSpliced(portable.indexOf('scenarios'), 0, 'runtime');

/**
 * The imports allowed in each module: other modules, modules whose types only may be imported, packages, and `node:*`.
 * @type {Record<string, { modules: string[], types?: string[], packages: string[], node?: boolean }>}
 */
export const mayImport = {
  engine: { modules: [], packages: ['seedrandom/lib/alea.js', 'immer'] },
  protocols: { modules: ['engine'], packages: [] },
  checkers: { modules: [], types: ['engine'], packages: [] },
  runtime: {
    modules: ['engine'],
    packages: ['seedrandom/lib/alea.js', 'fengari', 'sucrase', 'acorn', 'cjs-module-lexer', 'jiti'],
    node: true,
  },
  scenarios: { modules: ['engine', 'protocols', 'checkers'], packages: ['immer', 'zod', 'yaml'] },
  search: { modules: ['engine', 'protocols', 'checkers', 'scenarios'], packages: ['immer'] },
  report: { modules: sandbox, packages: ['immer', 'preact', 'preact/jsx-runtime', 'preact-render-to-string', 'zod'] },
  teaching: { modules: [...sandbox, 'report'], packages: ['marked', 'zod'] },
  visualizer: {
    modules: portable,
    packages: ['immer', 'preact', 'preact/hooks', 'preact/jsx-runtime', '@preact/signals', 'sucrase', 'acorn'],
  },
  node: {
    modules: inNode,
    packages: ['jiti', 'xz-decompress', '@resvg/resvg-js', 'yaml', 'zod'],
    node: true,
  },
  cli: { modules: [...inNode, 'node'], packages: ['commander', 'yaml', 'zod'], node: true },
  api: { modules: [...inNode, 'node'], packages: ['fast-check', 'vitest'], node: true },
};

const message = {
  type: 'problem',
  schema: [],
  messages: {
    ourselves: "Import splitbrain's own files by relative path, not by package name.",
    module: '{{ from }} may not import {{ to }} (see docs/internals/architecture.md).',
    typesOnly: '{{ from }} may import only types from {{ to }}: use `import type { … }`.',
    protocol: 'A protocol may not import another protocol. Move shared code to protocols/parts/.',
    entryPoint: "Protocols must import the engine through '../../engine/index.js', which is all that users can reach.",
    node: 'Only runtime/, node/, cli/ and api/ may import node:*; the other modules also run in browsers.',
    package: '{{ from }} may not import the package {{ to }}; the list is in eslint.config.js.',
    dynamic: 'Dynamic imports are not allowed here: simulation code must be loaded before a run starts.',
  },
};

/** Checks resolved paths, because a pattern on the import string would confuse engine/ with protocols/x/engine/. */
const moduleImports = {
  meta: message,
  create(context) {
    const file = path.relative(root, context.filename).split(path.sep).join('/');
    const from = moduleOf(file);
    if (from === undefined) return {};
    const allowed = mayImport[from];

    function check(node, source, typeOnly) {
      const problem = source.startsWith('.') ? relativeImport(source, typeOnly) : packageImport(source);
      if (problem !== null) context.report({ node, ...problem });
    }

    function relativeImport(source, typeOnly) {
      const target = path.posix.normalize(path.posix.join(path.posix.dirname(file), source));
      const to = moduleOf(target) ?? target.split('/')[0];
      if (from === 'protocols' && to === 'engine' && target !== 'engine/index.js') return { messageId: 'entryPoint' };
      if (to === from) return from === 'protocols' ? betweenProtocols(target) : null;
      if (allowed.modules.includes(to)) return null;
      if (!allowed.types?.includes(to)) return { messageId: 'module', data: { from, to } };
      return typeOnly ? null : { messageId: 'typesOnly', data: { from, to } };
    }

    function betweenProtocols(target) {
      const [, here] = file.split('/');
      const [, there] = target.split('/');
      // Files directly in protocols/ may import every protocol.
      const isList = file.split('/').length === 2;
      return isList || there === here || there === 'parts' ? null : { messageId: 'protocol' };
    }

    function packageImport(source) {
      if (source === 'splitbrain' || source.startsWith('splitbrain/')) return { messageId: 'ourselves' };
      if (source.startsWith('node:')) return allowed.node ? null : { messageId: 'node' };
      return allowed.packages.includes(source) ? null : { messageId: 'package', data: { from, to: source } };
    }

    const declared = (node) => {
      if (node.source) check(node, node.source.value, isTypeOnly(node));
    };
    return {
      ImportDeclaration: declared,
      ExportNamedDeclaration: declared,
      ExportAllDeclaration: declared,
      TSImportType: (node) => check(node, node.source.value, true),
      ImportExpression(node) {
        if (!allowed.node && from !== 'visualizer' && file !== 'scenarios/manifest.ts')
          context.report({ node, messageId: 'dynamic' });
        else if (node.source.type === 'Literal') check(node, String(node.source.value), false);
      },
    };
  },
};

function isTypeOnly(node) {
  if (node.importKind === 'type' || node.exportKind === 'type') return true;
  const specifiers = node.specifiers ?? [];
  return specifiers.length > 0 && specifiers.every((one) => one.importKind === 'type' || one.exportKind === 'type');
}

/** Returns the module that contains a file, or undefined for tests, benchmarks and tool configuration. */
function moduleOf(file) {
  if (/(^|\/)(vite|vitest|eslint)\.config\.[jt]s$/.test(file)) return undefined;
  return Object.keys(mayImport).find((module) => file.startsWith(`${module}/`));
}

// ECMAScript does not specify these exactly. Only + − × ÷ √ and the integer functions give the same result everywhere.
const inexactMath = [
  ...['acos', 'acosh', 'asin', 'asinh', 'atan', 'atan2', 'atanh', 'cbrt', 'cos', 'cosh', 'exp', 'expm1'],
  ...['hypot', 'log', 'log10', 'log1p', 'log2', 'pow', 'sin', 'sinh', 'sumPrecise', 'tan', 'tanh'],
];

const ambient = [
  ...[
    'Date',
    'performance',
    'Temporal',
    'crypto',
    'globalThis',
    'global',
    'window',
    'self',
    'document',
    'navigator',
    'process',
  ],
  ...['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate', 'queueMicrotask'],
  ...['requestAnimationFrame', 'requestIdleCallback', 'fetch', 'Intl', 'eval', 'Function', 'Buffer', 'console'],
  // Garbage collection and other threads have timing that cannot be replayed.
  ...['WeakRef', 'FinalizationRegistry', 'SharedArrayBuffer', 'Atomics'],
];

const localeMethods = [
  ...[
    'localeCompare',
    'toLocaleString',
    'toLocaleDateString',
    'toLocaleTimeString',
    'toLocaleLowerCase',
    'toLocaleUpperCase',
  ],
];

const sandboxSyntax = [
  {
    selector: ':matches(BinaryExpression[operator="**"], AssignmentExpression[operator="**="])',
    message: 'Powers differ between JavaScript engines: multiply, or use engine/random/math.ts.',
  },
  {
    selector: 'CallExpression[callee.property.name=/^(sort|toSorted)$/][arguments.length=0]',
    message: 'Sort with a comparator: the default compares as strings.',
  },
  {
    selector: ':not(MemberExpression) > Identifier[name="Math"], MemberExpression[computed=true][object.name="Math"]',
    message: 'Call Math functions by name, so that the linter can check them.',
  },
  { selector: 'MetaProperty[meta.name="import"]', message: 'import.meta differs between environments.' },
];

const noAsync = [
  {
    selector: ':function[async=true], AwaitExpression, ForOfStatement[await=true]',
    message: 'Handlers cannot wait. Send a message or set a timer, and continue in its handler.',
  },
  { selector: 'Identifier[name="Promise"]', message: 'The simulator does not control when promises resolve.' },
];

const noDefaultExport = {
  selector: 'ExportDefaultDeclaration, ExportSpecifier[exported.name="default"]',
  message: 'Export by name.',
};

/** An unseeded property test can fail in a way that nobody can reproduce. */
const unseededProperty = {
  selector:
    'CallExpression[callee.object.name="fc"][callee.property.name="assert"]:not(:has(ObjectExpression.arguments > Property[key.name="seed"]))',
  message: 'Give the property a seed: fc.assert(property, { seed: 1 }).',
};

/** ESLint does not merge rule options: the last configuration for a file wins, so each one gives the complete list. */
function syntax(...restrictions) {
  return { 'no-restricted-syntax': ['error', noDefaultExport, ...restrictions] };
}

const common = {
  eqeqeq: 'error',
  'no-cond-assign': 'error',
  'no-constant-condition': ['error', { checkLoops: false }],
  'no-control-regex': 'error',
  'no-fallthrough': 'error',
  'no-unreachable-loop': 'error',
  'no-useless-escape': 'error',
  'no-var': 'error',
  'prefer-const': 'error',
};

export default tseslint.config(
  { ignores: ['dist/', 'coverage/', '.splitbrain/', 'tests/fixtures/', 'tests/types/cases/', '**/*.d.ts'] },
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  {
    files: ['**/*.{ts,tsx}'],
    extends: [tseslint.configs.recommended],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: root } },
    plugins: { layers: { rules: { 'module-imports': moduleImports } } },
    rules: {
      'layers/module-imports': 'error',
      ...syntax(),
      ...common,
      'object-shorthand': 'error',
      'no-implicit-coercion': ['error', { boolean: false }],
      'max-lines-per-function': ['warn', { max: 70, skipBlankLines: true, skipComments: true }],
      // `{}` is how a shape says "nothing in it".
      '@typescript-eslint/no-empty-object-type': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      '@typescript-eslint/await-thenable': 'error',
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-misused-promises': 'error',
      '@typescript-eslint/no-for-in-array': 'error',
      '@typescript-eslint/only-throw-error': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
    },
  },
  {
    files: sandbox.map((module) => `${module}/**/*.ts`),
    // Failure logs are converted before any simulation starts, and reading them requires time zones.
    ignores: ['scenarios/import/**'],
    rules: {
      'no-restricted-globals': [
        'error',
        ...ambient.map((name) => ({ name, message: 'This global is not available in a simulation.' })),
      ],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'Use a labelled random choice instead.' },
        ...inexactMath.map((property) => ({
          object: 'Math',
          property,
          message: 'Its last bits differ between JavaScript engines: use engine/random/math.ts.',
        })),
        ...localeMethods.map((property) => ({ property, message: 'The result depends on the locale.' })),
      ],
      ...syntax(...sandboxSyntax),
    },
  },
  {
    files: ['engine/**/*.ts', 'protocols/**/*.ts'],
    rules: syntax(...sandboxSyntax, ...noAsync),
  },
  {
    // These modules run both in Node and in browsers.
    files: ['{report,teaching}/**/*.{ts,tsx}'],
    rules: {
      'no-restricted-globals': [
        'error',
        ...ambient.map((name) => ({
          name,
          message: 'This global is missing or behaves differently in Node or in browsers.',
        })),
      ],
    },
  },
  {
    // Test suites are long, flat lists of cases.
    files: ['tests/**/*.{ts,tsx}'],
    rules: { 'max-lines-per-function': 'off', ...syntax(unseededProperty) },
  },
  {
    // These modules are synchronous, and the two rules need the type of nearly every expression, which is slow.
    files: ['{,tests/}{engine,protocols,checkers,scenarios}/**/*.ts'],
    ignores: ['scenarios/manifest.ts'],
    rules: { '@typescript-eslint/no-floating-promises': 'off', '@typescript-eslint/no-misused-promises': 'off' },
  },
  {
    // Tools load their configuration from a default export.
    files: ['**/*.config.ts'],
    rules: { 'no-restricted-syntax': 'off' },
  },
  {
    files: ['**/*.config.ts'],
    extends: [tseslint.configs.disableTypeChecked],
    languageOptions: { parserOptions: { projectService: false } },
  },
  {
    files: ['**/*.js'],
    extends: [tseslint.configs.recommended],
    rules: common,
  },
);
