import { jsonOr } from '../../../checkers/values.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { testCode, type ScenarioCode } from '../../../analysis/diagnosis/repro/test-code.js';
import { quoted } from '../../../analysis/diagnosis/repro/typescript-text.js';
import { nameOf, type Leaf } from '../../workers/secret-leaves.js';
import { isDistinctive, privateLeaves, secretMask, withMaskedStrings } from '../../workers/secret-settings.js';

/** A secret, and the environment variable from which a test reads it. */
interface Variable extends Leaf {
  readonly name: string;
}

/** While a test is formatted, these private-use characters enclose an expression inside a string. */
const OPEN = '\u{E000}';
const CLOSE = '\u{E001}';
const EXPRESSION = new RegExp(`${OPEN}(.*?)${CLOSE}`);
const STRING_LITERAL = /'[^'\n]*'|"(?:[^"\\\n]|\\.)*"/g;

/** Generates a test that reads each secret of its repro's settings from an environment variable. */
export function testCodeWithoutSecrets(repro: Repro, code: ScenarioCode): string {
  const variables = variablesFor(privateLeaves(repro.settings));
  if (variables.length === 0) return testCode(repro, code);
  const before = [code.before, ...variables.map(readingCode)].join('\n');
  return testCode(withVariables(repro, variables), { ...code, before }).replace(STRING_LITERAL, withExpressions);
}

function variablesFor(leaves: readonly Leaf[]): Variable[] {
  const variables: Variable[] = [];
  for (const leaf of leaves) {
    let name = leaf.path
      .replace(/^env\./, '')
      .replaceAll(/\W/g, '_')
      .toUpperCase();
    // The test uses globals such as `URL`, and every shell has its own `PATH`.
    const isTaken = (): boolean =>
      /^(\d|PATH$|HOME$)/.test(name) || name in globalThis || variables.some((other) => other.name === name);
    while (isTaken()) name = `ENV_${name}`;
    variables.push({ ...leaf, name });
  }
  return variables;
}

function readingCode({ name, path }: Variable): string {
  const message = quoted(`set the environment variable ${name} to the value of ${path}`);
  return `const ${name} = process.env['${name}'];\nif (${name} === undefined) throw new Error(${message});\n`;
}

/** The run may repeat a secret, as an explicit plan does in its options and in the arguments of a request. */
function withVariables({ scenario, property, settings = {}, ...run }: Repro, variables: readonly Variable[]): Repro {
  const mask = secretMask(settings);
  const longestFirst = variables.toSorted((a, b) => b.value.length - a.value.length);
  const replaced = (text: string, key?: string): string => {
    // A key cannot be an expression.
    if (key === undefined) return mask(text);
    const own = variables.find((variable) => variable.value === text && nameOf(variable) === key);
    if (own !== undefined) return marked(own.name);
    const inner = longestFirst.find(({ value }) => isDistinctive(value) && text.includes(value));
    if (inner === undefined) return mask(text);
    const pieces = text.split(inner.value).map((piece) => replaced(piece, key));
    return pieces.join(marked(inner.name));
  };
  const texts = Object.entries(settings).map(([path, text]) => [path, settingText(path, text, variables)] as const);
  return {
    ...withMaskedStrings(run, replaced),
    scenario,
    ...(property !== undefined && { property }),
    settings: Object.fromEntries(texts),
  };
}

function settingText(path: string, text: string, variables: readonly Variable[]): string {
  const ownPaths = privateLeaves({ [path]: text }).map((leaf) => `${leaf.path}=${leaf.value}`);
  const own = variables.filter((variable) => ownPaths.includes(`${variable.path}=${variable.value}`));
  const [first] = own;
  if (first === undefined) return text;
  if (first.value === text) return marked(first.name);
  const paths = new Map(own.map((variable) => [variable.path, marked(`JSON.stringify(${variable.name})`)]));
  const json = (value: unknown, at: string): string => {
    if (typeof value !== 'object' || value === null) return paths.get(at) ?? JSON.stringify(value);
    if (Array.isArray(value)) return `[${value.map((item, i) => json(item, `${at}.${i}`)).join()}]`;
    const fields = Object.entries(value).map(([key, field]) => `${JSON.stringify(key)}:${json(field, `${at}.${key}`)}`);
    return `{${fields.join()}}`;
  };
  return json(jsonOr(text, text), path);
}

function marked(expression: string): string {
  return `${OPEN}${expression}${CLOSE}`;
}

/** Turns a literal with marked expressions into a concatenation. */
function withExpressions(literal: string): string {
  if (!literal.includes(OPEN)) return literal;
  const quote = literal[0]!;
  const pieces = literal.slice(1, -1).split(EXPRESSION);
  const terms = pieces.flatMap((piece, i) => (i % 2 === 1 ? piece : piece === '' ? [] : `${quote}${piece}${quote}`));
  return terms.join(' + ');
}
