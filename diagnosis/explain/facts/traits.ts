import { getOrInsert } from '../../../collections/maps.js';
import { hasFields } from '../../../engine/content/plain.js';
import type { Plain } from '../../../engine/index.js';
import { changesBetween, formatPath, valueAt } from '../../../engine/trace/changes.js';
import type { Focus } from '../data-flow/source-position.js';
import type { Path } from '../data-flow/state-reads.js';
import type { Step } from '../record/run-record.js';
import { exactValue } from '../words.js';

/** A circumstance of a step. */
export interface Condition {
  /** Completes a sentence such as `n2 gets Vote from n1 and sends Append`. */
  readonly says: string;
  readonly holds: (step: Step) => boolean;
}

const DEPTH_MAX = 3;
const TIME_FIELD = /(At|[tT]ime)$/;
const knownActions = new WeakMap<Step, ReadonlyMap<string, Focus>>();

/** Returns what a step did, in phrases such as `lowers commitIndex` that steps of other runs can share. */
export function actionsOf(step: Step): ReadonlyMap<string, Focus> {
  return getOrInsert(knownActions, step, () => {
    const actions = new Map<string, Focus>();
    const { before, after } = step.state;
    for (const { path, to } of changesBetween(before, after))
      actions.set(`${verbOf(valueAt(before, path), to)} ${path.length > 2 ? 'a value in ' : ''}${path[1]}`, {
        writes: path,
      });
    for (const { name = '' } of step.sends) actions.set(`sends ${name}`, { sends: name });
    return actions;
  });
}

/** Names the nested value that an action has written in one step. Other runs may write another key or index. */
export function exampleOf(action: string, step: Step): string {
  const path = actionsOf(step).get(action)?.writes ?? [];
  if (path.length <= 2) return '';
  const { before, after } = step.state;
  return ` (here ${formatPath(path.slice(1))}: ${exactValue(valueAt(before, path))} → ${exactValue(valueAt(after, path))})`;
}

function verbOf(was: Plain, is: Plain): string {
  if (typeof was === 'number' && typeof is === 'number') return is < was ? 'lowers' : 'raises';
  if (is === undefined || is === null) return 'clears';
  return was === undefined || was === null ? 'sets' : 'changes';
}

/**
 * Returns the signs of outdated data in a step. They compare like with like: a number in the message with the node's
 * field of the same name, a time with the clock, and a field with its value at start-up.
 *
 * @param restart the node's latest restart before the step
 */
export function conditionsOf(step: Step, restart: Step | undefined): Condition[] {
  const fields = leavesOf(step.state.before, [], DEPTH_MAX);
  const carried = leavesOf(step.received?.body, [], DEPTH_MAX - 1);
  const all = [
    ...carried.filter((path) => TIME_FIELD.test(formatPath(path))).map(laterThanClock),
    ...carried.flatMap((path) => counterpartsOf(path, fields).map((own) => belowOwn(path, own))),
    ...fields.filter((path) => isZeroedBy(restart, path)).map(stillZero),
  ];
  return all.filter(({ holds }) => holds(step));
}

function leavesOf(value: Plain, path: Path, depth: number): Path[] {
  if (!hasFields(value)) return [path];
  return depth === 0 ? [] : Object.entries(value).flatMap(([key, field]) => leavesOf(field, [...path, key], depth - 1));
}

/** Without a field of exactly the same name, `epoch` matches `config.epoch`, and `term` matches `currentTerm`. */
function counterpartsOf(carried: Path, fields: readonly Path[]): Path[] {
  const name = formatPath(carried);
  const exact = fields.filter((own) => formatPath(own.slice(1)) === name);
  return exact.length > 0 ? exact : fields.filter((own) => formatPath(own).toLowerCase().endsWith(name.toLowerCase()));
}

function isBelow(a: Plain, b: Plain): boolean {
  return typeof a === 'number' && typeof b === 'number' && a < b;
}

function belowOwn(carried: Path, own: Path): Condition {
  return {
    says: `, although the message's ${formatPath(carried)} is below its own ${formatPath(own.slice(1))}`,
    holds: ({ received, state }) => isBelow(valueAt(received?.body, carried), valueAt(state.before, own)),
  };
}

function laterThanClock(path: Path): Condition {
  return {
    says: `, although the message's ${formatPath(path)} is later than its clock`,
    holds: ({ received, clock }) => isBelow(clock, valueAt(received?.body, path)),
  };
}

function isZeroedBy(restart: Step | undefined, path: Path): boolean {
  const { before, after } = restart?.state ?? {};
  return path.length === 2 && valueAt(after, path) === 0 && valueAt(before, path) !== 0;
}

function stillZero(path: Path): Condition {
  return {
    says: `, although its ${path[1]} is 0, as after a restart`,
    holds: ({ state }) => valueAt(state.before, path) === 0,
  };
}
