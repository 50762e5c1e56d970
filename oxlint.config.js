// Enforces the import and determinism rules of docs/internals/architecture.md. tests/tidy/lint-rules.test.ts breaks
// each rule once.

import { sandbox } from './tools/module-imports.js';

// ECMAScript does not specify these exactly. Only + − × ÷ √ and the integer functions give the same result everywhere.
// oxfmt-ignore
const inexactMath = [
  'acos', 'acosh', 'asin', 'asinh', 'atan', 'atan2', 'atanh', 'cbrt', 'cos', 'cosh', 'exp', 'expm1',
  'hypot', 'log', 'log10', 'log1p', 'log2', 'pow', 'sin', 'sinh', 'sumPrecise', 'tan', 'tanh',
];

// oxfmt-ignore
const ambient = [
  'Date', 'performance', 'Temporal', 'crypto',
  'globalThis', 'global', 'window', 'self', 'document', 'navigator', 'process',
  'setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate', 'queueMicrotask',
  'requestAnimationFrame', 'requestIdleCallback', 'fetch', 'Intl', 'eval', 'Function', 'Buffer', 'console',
  // Garbage collection and other threads have timing that cannot be replayed.
  'WeakRef', 'FinalizationRegistry', 'SharedArrayBuffer', 'Atomics',
];

const localeMethods = [
  'localeCompare',
  'toLocaleString',
  'toLocaleDateString',
  'toLocaleTimeString',
  'toLocaleLowerCase',
  'toLocaleUpperCase',
];

/** The members of Node's modules whose values depend on the platform. */
const platformNumbers = {
  fs: ['constants'],
  'fs/promises': ['constants'],
  os: ['constants'],
  constants: ['default'],
  dns: ['ADDRCONFIG', 'ALL', 'V4MAPPED'],
  util: ['getSystemErrorMap', 'getSystemErrorName', 'getSystemErrorMessage'],
};
const platformMessage =
  'These numbers differ between platforms: use programs/system/linux-constants.ts or linux-errors.ts.';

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

/** The type rules do not reach most tests, and a property that is not awaited lets its test pass. */
const unawaitedProperty = {
  selector: 'ExpressionStatement > CallExpression[callee.object.name="fc"][callee.property.name="assert"]',
  message: 'Await the property.',
};

/** Rule options are not merged: the last configuration for a file wins, so each one gives the complete list. */
function syntax(...restrictions) {
  return { 'eslint-js/no-restricted-syntax': ['error', noDefaultExport, ...restrictions] };
}

/** The rules for JavaScript and TypeScript that need no options. */
// oxfmt-ignore
const common = [
  'eqeqeq', 'no-array-constructor', 'no-cond-assign', 'no-control-regex', 'no-fallthrough', 'no-unreachable-loop',
  'no-unused-expressions', 'no-useless-escape', 'no-var', 'prefer-const', 'prefer-rest-params', 'prefer-spread',
  ...[
    'ban-ts-comment', 'no-duplicate-enum-values', 'no-explicit-any', 'no-extra-non-null-assertion',
    'no-misused-new', 'no-namespace', 'no-non-null-asserted-optional-chain', 'no-require-imports', 'no-this-alias',
    'no-unnecessary-type-constraint', 'no-unsafe-declaration-merging', 'no-unsafe-function-type',
    'no-wrapper-object-types', 'prefer-as-const', 'prefer-namespace-keyword', 'triple-slash-reference',
  ].map((name) => `typescript/${name}`),
];

const overrides = [
  {
    files: ['**/*.{ts,tsx}'],
    rules: {
      'layers/module-imports': 'error',
      ...syntax(),
      'object-shorthand': 'error',
      'no-implicit-coercion': ['error', { boolean: false }],
      'max-lines-per-function': ['warn', { max: 70, skipBlankLines: true, skipComments: true }],
      'typescript/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      'typescript/await-thenable': 'error',
      'typescript/no-floating-promises': 'error',
      'typescript/no-misused-promises': 'error',
      'typescript/no-for-in-array': 'error',
      'typescript/only-throw-error': 'error',
      'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
    },
  },
  {
    files: [...sandbox, 'programs/web/self'].map((module) => `${module}/**/*.ts`),
    excludeFiles: ['base/node/**'],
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
    // A simulated host runs Linux, whatever the real machine runs.
    files: ['programs/**/*.ts', 'base/node/*.ts'],
    excludeFiles: ['programs/web/self/**'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          paths: Object.entries(platformNumbers).map(([module, importNames]) => ({
            name: `node:${module}`,
            importNames,
            allowTypeImports: true,
            message: platformMessage,
          })),
        },
      ],
      'no-restricted-properties': [
        'error',
        ...Object.entries(platformNumbers).flatMap(([object, names]) =>
          names.map((property) => ({ object, property, message: platformMessage })),
        ),
      ],
    },
  },
  {
    // These modules run both in Node and in browsers.
    files: ['{analysis/report,teaching}/**/*.{ts,tsx}', 'programs/web/self/*.tsx'],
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
    rules: { 'max-lines-per-function': 'off', ...syntax(unseededProperty, unawaitedProperty) },
  },
  { files: ['**/*.cjs'], rules: { 'typescript/no-require-imports': 'off' } },
  {
    // Tools load their configuration from a default export.
    files: ['**/*.config.ts'],
    rules: { 'eslint-js/no-restricted-syntax': 'off' },
  },
];

export default {
  ignorePatterns: ['dist/', 'coverage/', '.splitbrain/', 'tests/fixtures/', 'tests/types/cases/', '**/*.d.ts'],
  options: { typeAware: true, reportUnusedDisableDirectives: 'error' },
  plugins: ['typescript'],
  jsPlugins: [{ name: 'eslint-js', specifier: 'oxlint-plugin-eslint' }, './tools/module-imports.js'],
  categories: { correctness: 'off' },
  rules: {
    ...Object.fromEntries(common.map((name) => [name, 'error'])),
    // The modified variant counts a whole `switch` as one branch, because a flat list of cases reads as a table.
    complexity: ['error', { max: 20, variant: 'modified' }],
    'no-constant-condition': ['error', { checkLoops: false }],
    'no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
  },
  overrides,
};
