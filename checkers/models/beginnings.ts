import type { History, Value } from '../../engine/history.js';
import { completed, invoked, operationsOf, type Operation } from '../history/operation.js';
import { ValueMap } from '../value-map.js';
import { elementsOf, sameValue } from '../values.js';
import { counts, describe, modelWith, type Access, type AnyModel, type InitialValues } from './model.js';

/** A register's inferred initial value, and the read that revealed it. */
export interface FirstValue {
  readonly key: Value | undefined;
  /** The register's name, if the object has several registers. */
  readonly name: Value | undefined;
  readonly value: Value;
  /** The `index` of the read's invocation event. */
  readonly by: number;
  readonly text: string;
}

/** An observed value, and the earliest completed operation that observed it. */
interface Seen {
  readonly key: Value | undefined;
  readonly name: Value | undefined;
  readonly value: Value;
  readonly by: Operation;
}

const CANDIDATES_MAX = 4;

/**
 * Infers the initial values of registers from the reads of a history.
 *
 * - A value is initial if it was read before any write to the register was acknowledged and no operation could have
 *   written it. The value of a failed write does not qualify, because a faulty store may expose that value.
 * - If any register was read as empty before its first write, all registers are assumed to start empty. Reading any
 *   other value that was never written is then a violation.
 * - If no read reveals a register's initial value, it is assumed to equal the initial value of the other registers,
 *   provided that they all agree.
 * - If no initial value is revealed at all, and the history has compare-and-set operations or repeated writes, a read
 *   may have seen either a write or an equal initial value. Such a value is only a candidate. For example, Jepsen's
 *   usual register starts at 0, but 0 is also written often.
 *
 * If the history has only reads and unique writes, each read identifies the write that it saw. A written value is then
 * never considered initial, even if it was read before its write was invoked.
 */
export class Beginnings {
  private readonly registers: Register[] = [];
  private readonly byKey = new ValueMap<ValueMap<Register>>();
  /** True if the history has only reads and writes, and no value is written twice. */
  private readonly areToldApart: boolean;
  /** The initial values that reads have revealed, including values equal to the model's default. */
  private readonly known: readonly Seen[];
  /**
   * Values that were read but never written. They cannot be initial values, because a read showed that another register
   * started empty.
   */
  private readonly rejected: readonly Seen[];
  private readonly assumed: InitialValues;

  constructor(
    private readonly model: AnyModel,
    history: History,
  ) {
    this.assumed = model.initial ?? (() => null);
    let isPlain = true;
    for (const operation of model.initial === undefined ? [] : operationsOf(history)) {
      for (const access of accessesOf(model, operation)) {
        const register = this.at(operation.key, access.name);
        if (access.sees !== undefined && counts(model, operation)) register.see(access.sees, operation);
        if (isChange(access)) register.change(access, operation);
        // An indeterminate compare-and-set may have succeeded, so its expected value is a possible initial value.
        if (access.expects !== undefined && operation.outcome === 'unknown')
          register.suspect(access.expects, operation);
        if (access.appends !== undefined || access.expects !== undefined) isPlain = false;
      }
    }
    this.areToldApart = isPlain && this.registers.every(({ isWrittenTwice }) => !isWrittenTwice);
    const firsts = this.registers.flatMap((register) => register.first(this.areToldApart) ?? []);
    const empty = firsts.filter(({ value }) => isEmptyValue(value));
    this.known = empty.length === 0 ? firsts : empty;
    this.rejected = empty.length === 0 ? [] : firsts.filter(({ value }) => !isEmptyValue(value));
  }

  /**
   * A value that was rejected as an initial value, together with the reason: a read that found another register
   * initially empty.
   */
  get refused(): { readonly value: Value; readonly empty: FirstValue } | undefined {
    const [first] = this.rejected;
    return first && { value: first.value, empty: this.told(this.known[0] as Seen) };
  }

  /** The registers whose initial value differs from the model's default, in order of first appearance. */
  get shown(): readonly FirstValue[] {
    return this.known.filter((one) => this.isNew(one)).map((one) => this.told(one));
  }

  /**
   * The inferred initial values. If all revealed initial values are equal, that value is also used for the registers
   * whose initial value no read revealed.
   */
  get initial(): InitialValues {
    const [first] = this.known;
    if (first === undefined) return this.assumed;
    if (this.known.every(({ value }) => sameValue(value, first.value))) return () => first.value;
    return (key, name) => {
      const own = this.byKey.get(key)?.get(name)?.first(this.areToldApart);
      return own === undefined || (isEmptyValue(first.value) && !isEmptyValue(own.value))
        ? this.assumed(key, name)
        : own.value;
    };
  }

  /**
   * Candidates for an initial value shared by all registers, used when no initial value is certain. If 0 is a candidate
   * it comes first, and the other candidates follow in the order in which they were read.
   */
  get candidates(): readonly FirstValue[] {
    if (this.areToldApart || this.known.length > 0) return [];
    const values = new ValueMap<Seen>();
    for (const one of this.registers.flatMap((register) => register.undenied())) {
      if (this.isNew(one) && values.get(one.value) === undefined) values.set(one.value, one);
    }
    const inOrder = [...values.values()].sort(
      (a, b) => Number(b.value === 0) - Number(a.value === 0) || a.by.return - b.by.return,
    );
    return inOrder.slice(0, CANDIDATES_MAX).map((one) => this.told(one));
  }

  /**
   * A read of a value that was never written. The read began after a write was acknowledged, so the value cannot be the
   * initial value.
   */
  get late(): FirstValue | undefined {
    const late = this.registers.flatMap((register) => register.late() ?? []).find((one) => this.isNew(one));
    return late && this.told(late);
  }

  private told({ by, ...seen }: Seen): FirstValue {
    return { ...seen, by: by.id, text: describe(this.model, by) };
  }

  private isNew({ key, name, value }: Seen): boolean {
    return !sameValue(value, this.assumed(key, name));
  }

  private at(key: Value | undefined, name: Value | undefined): Register {
    let names = this.byKey.get(key);
    if (names === undefined) this.byKey.set(key, (names = new ValueMap()));
    let register = names.get(name);
    if (register === undefined) {
      names.set(name, (register = new Register(key, name)));
      this.registers.push(register);
    }
    return register;
  }
}

/** True for the values that stores typically return for a key that was never written. */
export function isEmptyValue(value: Value): boolean {
  return value === null || value === '' || elementsOf(value)?.length === 0;
}

class Register {
  isWrittenTwice = false;
  /** For each value, the earliest completed read that returned it. */
  private readonly reads = new ValueMap<Seen>();
  private readonly suspected = new ValueMap<Seen>();
  /**
   * For each value, the history position at which it was first written (by invocation), and whether any write of the
   * value may have succeeded.
   */
  private readonly writes = new ValueMap<{ readonly call: number; readonly mayHold: boolean }>();
  private readonly appends: { readonly value: Value; readonly call: number }[] = [];
  private acknowledged = Infinity;

  constructor(
    private readonly key: Value | undefined,
    private readonly name: Value | undefined,
  ) {}

  see(value: Value, by: Operation): void {
    const { key, name } = this;
    const known = this.reads.get(value);
    if (known === undefined || by.return < known.by.return) this.reads.set(value, { key, name, value, by });
  }

  suspect(value: Value, by: Operation): void {
    const { key, name } = this;
    if (this.suspected.get(value) === undefined) this.suspected.set(value, { key, name, value, by });
  }

  change({ writes, appends }: Access, { outcome, call, return: end }: Operation): void {
    if (outcome === 'ok') this.acknowledged = Math.min(this.acknowledged, end);
    if (appends !== undefined) {
      this.appends.push({ value: appends, call });
      return;
    }
    const known = this.writes.get(writes);
    const mayHold = outcome !== 'failed';
    this.isWrittenTwice ||= mayHold && known?.mayHold === true;
    this.writes.set(writes, { call: known?.call ?? call, mayHold: mayHold || known?.mayHold === true });
  }

  /**
   * Returns the earliest read value that no write explains, which must be the initial value.
   *
   * @param once true if no value is written twice. A read of a written value is then attributed to that write,
   *   regardless of timing.
   */
  first(once: boolean): Seen | undefined {
    return this.early().find((one) => !this.isFromWrite(one, once));
  }

  /** Returns the possible initial values. A value is excluded if clients tried to write it and every attempt failed. */
  undenied(): Seen[] {
    const all = [...this.early(), ...this.suspected.values()];
    return all.filter(({ value }) => this.writes.get(value)?.mayHold !== false);
  }

  late(): Seen | undefined {
    return [...this.reads.values()].find((one) => one.by.call > this.acknowledged && !this.isFromWrite(one, true));
  }

  /** Returns the values read before any write was acknowledged, in the order of the reads. */
  private early(): Seen[] {
    const early = [...this.reads.values()].filter(({ by }) => by.call < this.acknowledged);
    return early.sort((a, b) => a.by.return - b.by.return);
  }

  private isFromWrite({ value, by }: Seen, once: boolean): boolean {
    const called = this.writes.get(value)?.call ?? Infinity;
    if (once ? called !== Infinity : called < by.return) return true;
    return this.appends.some((one) => one.call < by.return && endsWith(value, one.value));
  }
}

/**
 * Returns the operation's register accesses, or an empty list if the model rejects the operation. The check itself
 * reports invalid operations later.
 */
function accessesOf(model: AnyModel, operation: Operation): readonly Access[] {
  const rule = model.rule(operation.f);
  return rule?.badInput?.(operation.input) === undefined ? (rule?.accesses?.(operation) ?? []) : [];
}

const isChange = ({ writes, appends }: Access): boolean => writes !== undefined || appends !== undefined;

function endsWith(value: Value, end: Value): boolean {
  if (typeof value === 'string') return typeof end === 'string' && value.endsWith(end);
  return Array.isArray(value) && value.length > 0 && sameValue(value.at(-1), end);
}

/**
 * Quickly tests whether the initial value may differ from the model's default, by looking for a read that returned a
 * value before any write of that value was invoked. Only operations invoked before the first acknowledged write to
 * their key are examined. This lets most histories skip the full analysis.
 */
export function mayBeginElsewhere(model: AnyModel, history: History): boolean {
  const { initial } = model;
  if (initial === undefined) return false;
  const isWritten = new ValueMap<boolean>();
  const begun = new ValueMap<ValueMap<boolean>>();
  const open = new Map<unknown, Operation>();
  for (const [at, event] of history.entries()) {
    if (event.type === 'invoke') {
      if (event.process === 'nemesis' || isWritten.get(event.key) === true) continue;
      const operation = invoked(event, at);
      open.set(event.process, operation);
      for (const { writes, expects } of accessesOf(model, operation)) {
        // Skip a compare-and-set, because its invocation does not show whether it will write anything.
        if (writes === undefined || expects !== undefined) continue;
        if (begun.get(event.key) === undefined) begun.set(event.key, new ValueMap());
        begun.get(event.key)!.set(writes, true);
      }
      continue;
    }
    const before = open.get(event.process);
    if (before === undefined) continue;
    open.delete(event.process);
    const operation = completed(before, event, at);
    if (!counts(model, operation)) continue;
    const accesses = accessesOf(model, operation);
    const isNew = ({ name, sees }: Access): boolean => {
      if (sees === undefined || sameValue(sees, initial(operation.key, name))) return false;
      return name !== undefined || begun.get(operation.key)?.get(sees) !== true;
    };
    if (accesses.some(isNew)) return true;
    // A write to one named register does not mark the whole key as written, because the key's other registers may still
    // hold their initial values.
    if (operation.outcome === 'ok' && accesses.some((one) => isChange(one) && one.name === undefined))
      isWritten.set(operation.key, true);
  }
  return false;
}

/** Returns the reads that returned null, whose meaning depends on the `nil` option. */
export function answeredWithNull(model: AnyModel, history: History): readonly Operation[] {
  if (model.given === undefined) return [];
  const [absent, unknown] = [modelWith(model, { nil: 'absent' }), modelWith(model, { nil: 'unknown' })];
  const seen = (one: AnyModel, operation: Operation): number =>
    accessesOf(one, operation).filter(({ sees }) => sees !== undefined).length;
  return operationsOf(history).filter(
    (one) => counts(absent, one) && (!counts(unknown, one) || seen(unknown, one) < seen(absent, one)),
  );
}
