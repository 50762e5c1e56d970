import { choiceMeaning } from './choice-meaning.js';
import { isOpen, oneLine, readable } from './repro-text.js';
import type { Repro } from './repro.js';
import { reproFields } from '../../../harness/schema/repro-schema.js';

/**
 * Formats a repro as editable YAML. The content is the same as for `reproText`, with explanatory comments.
 * @param schema the path of the JSON Schema relative to the file, which lets editors complete and validate it
 */
export function reproYaml(repro: Repro, schema?: string): string {
  const first = schema === undefined ? [] : [`# yaml-language-server: $schema=${schema}`];
  return `${[...first, ...linesOf(reproFields.withUnits(readable(repro)), '')].join('\n')}\n`;
}

function linesOf(value: object, indent: string): string[] {
  if (Array.isArray(value)) return value.map((item: object) => `${indent}- ${flow(item)}${commentOnItem(item)}`);
  return Object.entries(value).flatMap(([name, part]: [string, unknown]) => {
    const key = `${indent}${flow(name)}:`;
    const comment = commentOn(name, part);
    if (!isOpen(name) || Object.keys(part as object).length === 0) return [`${key} ${flow(part)}${comment}`];
    const inner = `${indent}  `;
    const lines = name === 'overrides' ? overrideLines(part as Overrides, inner) : linesOf(part as object, inner);
    return [`${key}${comment}`, ...lines];
  });
}

type Overrides = Readonly<Record<string, number | 'default'>>;

function overrideLines(overrides: Overrides, indent: string): string[] {
  return Object.entries(overrides).map(
    ([key, value]) => `${indent}${flow(key)}: ${value} # ${choiceMeaning(key, value)}`,
  );
}

function commentOn(field: string, value: unknown): string {
  if (field === 'base') return ' # the folder to which `file` is relative';
  if (field === 'origin') return ' # how the failure was found';
  if (field === 'fuzzed') return ' # a lack of service is judged as in a campaign';
  if (field === 'plan') return ' # the complete setup: nodes, operations and faults';
  if (field === 'others' && value === 'default')
    return ' # random choices take their defaults: no loss, typical delays';
  if (field === 'explored') return ' # also checks for deadlock and liveness, as explore does';
  if (field === 'overrides') return ' # exceptions, each a number in [0, 1) or "default"';
  return '';
}

function commentOnItem(item: object): string {
  return 'do' in item && item.do === 'reseed' ? ' # from here on, all choices are random' : '';
}

function flow(value: unknown): string {
  return oneLine(value, inFlow);
}

/** Matches strings that YAML accepts without quotes even in flow style, such as `request:txn#1`. */
const PLAIN = /^\w[\w.>/#-]*(?::[\w.>/#-]+)*(?: [\w.>/-][\w.>/#-]*(?::[\w.>/#-]+)*)*$/;

function inFlow(value: unknown): string {
  const isPlain = typeof value === 'string' && PLAIN.test(value) && Number.isNaN(Number(value));
  return isPlain && !/^(?:true|false|null)$/i.test(value) ? value : JSON.stringify(value);
}
