import { append } from '../../base/maps.js';
import { isObject } from '../../base/objects.js';
import { isBytes } from '../content/bytes.js';
import { toJson } from '../content/plain.js';
import type { Plain } from '../protocol/shape.js';
import type { FinalRead } from './final-reads-config.js';
import { isPlainRecord, keyOf, stepsIn } from '../operations/operation-value.js';
import { filledIn, mentions } from '../operations/template.js';

/** A final read with its key filled in. */
export interface KeyRead extends FinalRead {
  /** False if no update of the key was acknowledged. A client may then report the missing key as an error. */
  readonly isRequired: boolean;
}

/** Distinct values, by their identities. */
type Distinct = Map<Plain, Plain>;

/** Collects the operations on a group of nodes, to find the keys that the final reads must cover. */
export class AccessedKeys {
  private readonly acknowledged: Plain[] = [];
  private readonly updates: Plain[] = [];
  private readonly others: Plain[] = [];
  private readonly byRequest = new Map<string, Plain[]>();

  /** @param isBuiltInCheck see `FinalPhaseConfig` */
  constructor(private readonly isBuiltInCheck: boolean) {}

  get updateCount(): number {
    return this.updates.length;
  }

  add(request: string, args: Plain, isUpdate: boolean, isOk: boolean): void {
    append(this.byRequest, request, args);
    (isUpdate ? this.updates : this.others).push(args);
    if (isUpdate && isOk) this.acknowledged.push(args);
  }

  /** Returns the requests that a final read stands for. There are none if its arguments cannot be filled in. */
  expand(read: FinalRead): KeyRead[] {
    const { request, args, asSent = false } = read;
    const isRequired = this.acknowledged.length > 0;
    const sent = this.byRequest.get(request) ?? [];
    if (asSent) return Array.from(distinct(sent).values(), (given) => ({ ...read, args: given, isRequired }));
    if (!mentions(args, '$key')) return [{ ...read, isRequired }];
    const matched = this.isUsual(args) ? [] : this.byTemplate(read, sent);
    return matched.length > 0 ? matched : this.byKey(read);
  }

  /** True for `{ key: $key }`, a transaction, or the list of registers that a built-in model reads. */
  private isUsual(args: Plain): boolean {
    return keyOf(args) === '$key' || stepsIn(args) !== undefined || (this.isBuiltInCheck && Array.isArray(args));
  }

  /**
   * Reads each key that an update names. If updates name no key, as the transfers of a bank, the keys of the other
   * operations are used.
   */
  private byKey(read: FinalRead): KeyRead[] {
    const { args } = read;
    const keysOf = (list: readonly Plain[]): Distinct => distinct(list.flatMap((one) => keysIn(one, args)));
    const written = keysOf(this.updates);
    if (written.size > 0) return readsOf(read, written, keysOf(this.acknowledged));
    const isRequired = this.acknowledged.length > 0;
    const keys = keysOf(this.others);
    if (keys.size > 0 || !this.isBuiltInCheck || !isPlainRecord(args))
      return readsOf(read, keys, isRequired ? keys : new Map());
    const rest = Object.entries(args).filter(([, value]) => value !== '$key');
    return [{ ...read, args: Object.fromEntries(rest), isRequired }];
  }

  /** For a read such as `{ account: user/$key }`: reads each key that an update or that read has had in the same place. */
  private byTemplate(read: FinalRead, sent: readonly Plain[]): KeyRead[] {
    const { args: template } = read;
    const keysOf = (list: readonly Plain[]): Plain[] => list.flatMap((args) => keysMatching(template, args));
    // After `put { key: x }`, the read `{ name: $key }` means x too.
    const ofUpdates = (list: readonly Plain[]): Plain[] =>
      list.flatMap((args) => {
        const keys = keysMatching(template, args);
        return keys.length > 0 || keyOf(template) !== undefined ? keys : keysIn(args, template);
      });
    const written = distinct(ofUpdates(this.updates));
    const onlyRead = keysOf(sent).filter((key) => !written.has(identityOf(key)));
    const required = this.acknowledged.length === 0 ? [] : [...ofUpdates(this.acknowledged), ...onlyRead];
    return readsOf(read, distinct([...written.values(), ...onlyRead]), distinct(required));
  }
}

function readsOf(read: FinalRead, keys: Distinct, required: Distinct): KeyRead[] {
  return Array.from(keys, ([identity, key]) => ({
    ...read,
    args: filledIn(read.args, (name) => (name === '$key' ? key : name)),
    isRequired: required.has(identity),
  }));
}

function distinct(values: readonly Plain[]): Distinct {
  return new Map(values.map((value) => [identityOf(value), value]));
}

/** Returns the values that `$key` has in some arguments. For the template `user/$key`, that of `user/x` is `x`. */
function keysMatching(template: Plain, args: Plain): Plain[] {
  if (args === undefined || !mentions(template, '$key')) return [];
  if (template === '$key') return typeof args === 'object' ? [] : [args];
  if (typeof template !== 'string') {
    const parts = Object.entries(template as Record<string, Plain>);
    return isObject(args)
      ? parts.flatMap(([name, part]) => keysMatching(part, (args as Record<string, Plain>)[name]))
      : [];
  }
  const [before = '', ...later] = template.split('$key');
  if (typeof args !== 'string') return [];
  const keyLength = (args.length - before.length - later.join('').length) / later.length;
  const key = args.slice(before.length, before.length + keyLength);
  return [before, ...later].join(key) === args ? [key] : [];
}

/**
 * Returns the keys in the arguments of an operation: its `key`, or those in the steps of a transaction.
 * @param read the arguments of the final read. If they are a list, a write such as `{ x: 1, y: 2 }` names registers.
 */
function keysIn(args: Plain, read: Plain): Plain[] {
  const steps = Array.isArray(args) ? (args as readonly Plain[]) : stepsIn(read) && stepsIn(args);
  if (steps !== undefined)
    return steps.flatMap((step: Plain) => (Array.isArray(step) ? step.slice(1, 2) : []) as Plain[]);
  const key = keyOf(args) as Plain;
  if (key !== undefined) return [key];
  if (!Array.isArray(read) || !isPlainRecord(args)) return [];
  return Object.keys(isPlainRecord(args['value']) ? args['value'] : args);
}

function identityOf(key: Plain): Plain {
  return typeof key !== 'object' ? key : `#${isBytes(key) ? key.join() : JSON.stringify(toJson(key))}`;
}
