import { formatPlain } from '../content/format-plain.js';
import type { Plain } from './shape.js';

/** Bounds of a numeric option. `min` and `max` are inclusive; `above` and `below` are exclusive. */
export interface NumberRange {
  readonly min?: number;
  readonly above?: number;
  readonly max?: number;
  readonly below?: number;
  readonly integer?: boolean;
}

/** A rule for an option that a numeric range or a list of values cannot describe, such as a list of node names. */
export interface CustomOptionRule {
  /** The valid values as a noun phrase, such as `a list of node names`, for error messages and `splitbrain list`. */
  readonly expected: string;
  accepts(value: unknown): boolean;
  /**
   * Returns the names of the nodes in a value that `accepts` has passed. If the scenario has no such node, the result
   * lists the option as not checked, and gets no ✓.
   */
  nodesIn?(value: unknown): readonly string[];
}

/** The valid values of one option, given as a list, a numeric range or a predicate. */
export type OptionRule<Value = Plain> = readonly Value[] | NumberRange | CustomOptionRule;

/** The valid values of a protocol's options, by name. An option without a rule must have the type of its default. */
export type ValidOptions<Options> = { readonly [K in keyof Options]?: OptionRule<Options[K]> };

/** The part of a protocol that describes its options. */
interface WithOptions {
  readonly options: unknown;
  readonly validOptions?: unknown;
}

const RULES_BY_TYPE: Readonly<Record<string, OptionRule>> = {
  boolean: [true, false],
  number: {},
  string: { expected: 'a string', accepts: (value) => typeof value === 'string' },
};

/** Returns the rule that a protocol declares for an option, or else the rule implied by the type of its default. */
export function optionRuleOf({ options, validOptions }: WithOptions, name: string): OptionRule | undefined {
  const declared = (validOptions ?? {}) as Readonly<Record<string, OptionRule | undefined>>;
  const rule = Object.hasOwn(declared, name) ? declared[name] : undefined;
  return rule ?? RULES_BY_TYPE[typeof (options as Readonly<Record<string, unknown>>)[name]];
}

export function isValueList(rule: OptionRule): rule is readonly Plain[] {
  return Array.isArray(rule);
}

export function satisfiesRule(value: unknown, rule: OptionRule): boolean {
  if (isValueList(rule)) return rule.includes(value as Plain);
  if ('accepts' in rule) return rule.accepts(value);
  if (typeof value !== 'number' || Number.isNaN(value)) return false;
  const { min = -Infinity, max = Infinity, above, below, integer = false } = rule;
  return (
    value >= min &&
    value <= max &&
    (above === undefined || value > above) &&
    (below === undefined || value < below) &&
    // Allow Infinity, which is the usual way to remove a limit on a count.
    (!integer || Number.isInteger(value) || value === Infinity)
  );
}

/** Describes a rule as a noun phrase, such as `an integer of at least 1` or `a number greater than 0 and at most 1`. */
export function describeRule(rule: OptionRule): string {
  if (isValueList(rule)) {
    const values = rule.map((value) => formatPlain(value));
    return values.length <= 2 ? values.join(' or ') : `one of ${values.join(', ')}`;
  }
  if ('accepts' in rule) return rule.expected;
  const { min, above, max, below, integer = false } = rule;
  const kind = integer ? 'an integer' : 'a number';
  if (min !== undefined && max !== undefined) return `${kind} from ${min} to ${max}`;
  const bounds = Object.entries({ 'at least': min, 'greater than': above, 'at most': max, 'less than': below })
    .flatMap(([words, bound]) => (bound === undefined ? [] : [`${words} ${bound}`]))
    .join(' and ');
  return `${kind} ${bounds.startsWith('at ') ? 'of ' : ''}${bounds}`.trim();
}
