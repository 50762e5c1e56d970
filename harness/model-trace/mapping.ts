import { z } from 'zod';
import type { AnyProtocol, Plain } from '../../engine/index.js';
import { LocatedDocument } from '../schema/located-document.js';
import { parseWith } from '../fields/problems.js';
import type { Scenario } from '../schema/scenario.js';
import { readScript } from '../script/read-script.js';
import { ScenarioFileError } from '../schema/yaml.js';
import { protocolNamed as shippedProtocol } from '../built-in-protocols.js';

const names = z.record(z.string(), z.json()).default({});
const script = z.string().nullable();

const actionSchema = z.strictObject({
  do: script.default(null).describe('The script lines'),
  suspend: z.string().default('').describe('The nodes that are not compared from this step on'),
  resume: z.string().default('').describe('The nodes that are compared again from this step on'),
});

const variableSchema = z.strictObject({
  field: z.string().describe('A field of every node, or a field of one node (n1.field)'),
  offset: z.number().default(0).describe("The amount to add to the model's number to get the protocol's"),
  names: names.describe('Translations that apply only to the values of this variable'),
});

const mappingSchema = z.strictObject({
  action: z.string().optional().describe('The variable or field that contains the name of the action'),
  start: script.default(null).describe("The script lines that lead to the model's initial state"),
  actions: z
    .record(z.string(), z.union([script, actionSchema]))
    .describe('The script lines for each action of the model'),
  state: z
    .record(z.string(), z.union([z.string(), variableSchema]))
    .default({})
    .describe('Maps each variable of the model to a field'),
  names: names.describe('Translations from values in the model to values in the protocol'),
});

/** Lines with placeholders, and the line number of the first one. */
export interface ScriptTemplate {
  readonly line: number;
  readonly lines: readonly string[];
}

interface MappedAction extends ScriptTemplate {
  readonly suspend: ScriptTemplate;
  readonly resume: ScriptTemplate;
}

export interface MappedVariable {
  readonly field: string;
  readonly offset: number;
  readonly names: ReadonlyMap<string, Plain>;
}

/** Maps a model's actions to script lines, and its variables to node state. */
export interface Mapping {
  readonly file: string;
  readonly scenario: Scenario;
  readonly seed: string;
  readonly bug: string | undefined;
  readonly action: string | undefined;
  readonly start: ScriptTemplate;
  readonly actions: ReadonlyMap<string, MappedAction>;
  readonly state: ReadonlyMap<string, MappedVariable>;
  readonly names: ReadonlyMap<string, Plain>;
}

/** The keys that a mapping has in addition to a script's settings. */
const OWN = /^(action|start|actions|state|names):/;

/** @throws ScenarioFileError with the line and column of the error */
export function readMapping(
  text: string,
  file: string,
  protocolNamed: (name: string) => AnyProtocol = shippedProtocol,
): Mapping {
  const document = new LocatedDocument(text);
  if (document.errors.length > 0) throw new ScenarioFileError(file, document.errors);
  const all = Object.entries((document.content ?? {}) as object);
  const own = parseWith(mappingSchema, Object.fromEntries(all.filter(([key]) => OWN.test(`${key}:`))));
  if ('problems' in own)
    throw new ScenarioFileError(
      file,
      own.problems.map((problem) => document.located(problem)),
    );
  const { action, start, actions, state } = own.data;
  const { scenario, seed, bug } = readScript(withoutOwn(text), file, protocolNamed);
  const templateOf = (path: readonly string[], lines: string | null): ScriptTemplate => {
    const { line } = document.place(path);
    // A block scalar starts on the line after its key.
    return { line: lines?.includes('\n') === true ? line + 1 : line, lines: (lines ?? '').split('\n') };
  };
  const actionOf = (name: string, written: (typeof actions)[string]): MappedAction => {
    const isShort = written === null || typeof written === 'string';
    const { do: lines, suspend, resume } = isShort ? { do: written, suspend: '', resume: '' } : written;
    return {
      ...templateOf(isShort ? ['actions', name] : ['actions', name, 'do'], lines),
      suspend: templateOf(['actions', name, 'suspend'], suspend),
      resume: templateOf(['actions', name, 'resume'], resume),
    };
  };
  return {
    file,
    scenario,
    seed,
    bug,
    action,
    start: templateOf(['start'], start),
    actions: new Map(Object.entries(actions).map(([name, written]) => [name, actionOf(name, written)])),
    state: new Map(Object.entries(state).map(([name, written]) => [name, variableOf(written)])),
    names: namesOf(own.data.names),
  };
}

function variableOf(written: string | z.infer<typeof variableSchema>): MappedVariable {
  if (typeof written === 'string') return { field: written, offset: 0, names: new Map() };
  return { ...written, names: namesOf(written.names) };
}

function namesOf(written: z.infer<typeof names>): ReadonlyMap<string, Plain> {
  return new Map(Object.entries(written as Readonly<Record<string, Plain>>));
}

/**
 * Replaces every line that is not part of the script settings with an empty line, so that line numbers are preserved.
 */
function withoutOwn(text: string): string {
  let isOwn = false;
  return text
    .split('\n')
    .map((line) => {
      if (/^\S/.test(line)) isOwn = OWN.test(line);
      return isOwn ? '' : line;
    })
    .join('\n');
}
