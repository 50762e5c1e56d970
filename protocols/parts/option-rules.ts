import type { OptionRule } from '../../engine/index.js';

/* Rules for `validOptions` that several protocols share. */

export const POSITIVE = { above: 0 } as const;
export const NON_NEGATIVE = { min: 0 } as const;
export const PROBABILITY = { min: 0, max: 1 } as const;
export const COUNT_FROM_0 = { min: 0, integer: true } as const;
export const COUNT_FROM_1 = { min: 1, integer: true } as const;

type CustomRule = Extract<OptionRule, { readonly expected: string }>;

export const NON_EMPTY_STRING: CustomRule = {
  expected: 'a non-empty string',
  accepts: (value) => typeof value === 'string' && value !== '',
};

export const NODE_NAME: CustomRule = {
  ...NON_EMPTY_STRING,
  expected: 'a node name',
  nodesIn: (name) => [name as string],
};

export const NODE_NAMES: CustomRule = {
  ...distinctList('a list of distinct node names', (item) => NODE_NAME.accepts(item)),
  nodesIn: (names) => names as readonly string[],
};

export const SOME_NODE_NAMES: CustomRule = {
  ...NODE_NAMES,
  expected: 'a non-empty list of distinct node names',
  accepts: (value) => NODE_NAMES.accepts(value) && (value as readonly string[]).length > 0,
};

export const REQUEST_NAMES = distinctList('a list of distinct request names', (item) => typeof item === 'string');

export const TIME_OR_NULL = orNull({
  expected: 'a non-negative number',
  accepts: (value) => typeof value === 'number' && value >= 0,
});

export const POSITIVE_OR_NULL = orNull({
  expected: 'a positive number',
  accepts: (value) => typeof value === 'number' && value > 0,
});

export function wholeNumberOrNull(min: number): CustomRule {
  return orNull({
    expected: `an integer of at least ${min}`,
    accepts: (value) => Number.isInteger(value) && (value as number) >= min,
  });
}

export function orNull(rule: CustomRule): CustomRule {
  const { expected, accepts, nodesIn } = rule;
  return {
    expected: `${expected}, or null`,
    accepts: (value) => value === null || accepts(value),
    ...(nodesIn && { nodesIn: (value) => (value === null ? [] : nodesIn(value)) }),
  };
}

export function distinctList(expected: string, acceptsItem: (item: unknown) => boolean): CustomRule {
  return {
    expected,
    accepts: (value) => Array.isArray(value) && value.every(acceptsItem) && new Set(value).size === value.length,
  };
}
