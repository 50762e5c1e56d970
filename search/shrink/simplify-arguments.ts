import type { Plain, ScriptedOperation } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';

/** One step of a transaction, as Jepsen writes it: `["append", "x", 1]`. */
type Step = readonly [f: string, key: string, value: Plain];

/** Transactions with one step fewer. */
export function fewerSteps(plan: RunPlan): RunPlan[] {
  const { script = [] } = plan;
  return script.flatMap((one, i) => {
    const { args } = one;
    if (!isTransaction(args) || args.length === 1) return [];
    return args.map((_, step) => ({ ...plan, script: script.with(i, { ...one, args: args.toSpliced(step, 1) }) }));
  });
}

/** One transaction that does what two did. */
export function joinedTransactions(plan: RunPlan): RunPlan[] {
  const { script = [] } = plan;
  return script.flatMap((one, i) =>
    script.slice(i + 1).flatMap((other, k) => {
      if (!isTransaction(one.args) || !isTransaction(other.args)) return [];
      const both = { ...one, args: [...one.args, ...other.args] };
      return [{ ...plan, script: script.with(i, both).toSpliced(i + 1 + k, 1) }];
    }),
  );
}

/** Operations on a single key, which is the one that a history is refuted by. */
export function oneKey(plan: RunPlan): RunPlan[] {
  const { script = [] } = plan;
  const keyOf = ({ args }: ScriptedOperation): Plain =>
    typeof args === 'object' && args !== null && 'key' in args ? args['key'] : null;
  const keys = new Set(script.map(keyOf));
  if (keys.size <= 1) return [];
  return [...keys].map((key) => ({ ...plan, script: script.filter((one) => keyOf(one) === key) }));
}

/** All keys `x`, or else `x`, `y`, `z` in the order in which they come. */
export function plainKeys(plan: RunPlan): RunPlan[] {
  const names = new Map<string, string>();
  const inOrder = (key: string): string => {
    if (!names.has(key)) names.set(key, ['x', 'y', 'z'][names.size] ?? key);
    return names.get(key)!;
  };
  return [...withArguments(plan, { key: () => 'x' }), ...withArguments(plan, { key: inOrder })];
}

/** Values that are written, from 1 on. */
export function smallValues(plan: RunPlan): RunPlan[] {
  const numbers = new Map<number, number>();
  const value = (before: Plain): Plain => {
    if (typeof before !== 'number') return before;
    if (!numbers.has(before)) numbers.set(before, numbers.size + 1);
    return numbers.get(before)!;
  };
  return withArguments(plan, { value });
}

interface Renaming {
  readonly key?: (key: string) => string;
  readonly value?: (value: Plain) => Plain;
}

const VALUES: ReadonlySet<string> = new Set(['from', 'to', 'value']);

/** Nothing where it changes nothing. */
function withArguments(plan: RunPlan, { key = same, value = same }: Renaming): RunPlan[] {
  const renamed = (args: Plain | undefined): Plain | undefined => {
    if (isTransaction(args)) return args.map(([f, name, given]) => [f, key(name), value(given)]);
    if (typeof args !== 'object' || args === null || Array.isArray(args)) return args;
    return Object.fromEntries(
      Object.entries(args).map(([field, given]) => {
        if (field === 'key' && typeof given === 'string') return [field, key(given)];
        return [field, VALUES.has(field) ? value(given as Plain) : (given as Plain)];
      }),
    );
  };
  const { script = [] } = plan;
  const next = script.map((one): ScriptedOperation => {
    const args = renamed(one.args);
    return args === undefined ? one : { ...one, args };
  });
  return JSON.stringify(next) === JSON.stringify(script) ? [] : [{ ...plan, script: next }];
}

function same<T>(value: T): T {
  return value;
}

function isTransaction(args: Plain | undefined): args is readonly Step[] {
  return (
    Array.isArray(args) &&
    args.length > 0 &&
    args.every((step) => Array.isArray(step) && step.length === 3 && typeof step[1] === 'string')
  );
}
