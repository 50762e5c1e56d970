import { valueIfSet, type ModuleInstance, type ModuleVariable } from './module-instance.js';

/** Notices which variables of a `ModuleInstance` change. It cannot see the contents of a `WeakMap`. */
export class VariableWatch {
  /** The variables that have not changed so far, each with its contents. */
  private readonly unchanged: Map<ModuleVariable, readonly unknown[]>;
  /** A change in one of these objects belongs to its own variable, and not to those that refer to it. */
  private readonly owned: ReadonlySet<unknown>;
  readonly changed: ModuleVariable[] = [];

  constructor(private readonly instance: ModuleInstance) {
    const namespaces = new Set([...instance.imported, ...instance.namespaces].filter(isReference));
    const isImport = (variable: ModuleVariable): boolean => namespaces.has(valueIfSet(variable) as object);
    const variables = instance.variables.filter((variable) => !isImport(variable));
    this.owned = new Set([...namespaces, ...variables.map(valueIfSet)]);
    this.unchanged = new Map(variables.map((variable) => [variable, this.contentsOf(variable)]));
  }

  /** Compares each variable with its first value, and returns the number of values that it has read. */
  update(): number {
    let reads = 0;
    for (const [variable, before] of this.unchanged) {
      const now = this.contentsOf(variable, before.length);
      reads += now.length;
      if (now.length === before.length && now.every((value, i) => Object.is(value, before[i]))) continue;
      this.unchanged.delete(variable);
      this.changed.push(variable);
    }
    return reads;
  }

  /** Lists a variable's value and everything that it contains, but stops once the list exceeds `lengthMax`. */
  private contentsOf(variable: ModuleVariable, lengthMax: number = Infinity): unknown[] {
    const root = valueIfSet(variable);
    const contents = [root];
    const seen = new Set<object>();
    // The loop appends to `contents`.
    for (const value of contents) {
      if (contents.length > lengthMax) break;
      if (!isReference(value) || seen.has(value)) continue;
      if (value !== root && this.owned.has(value)) continue;
      seen.add(value);
      for (const member of this.membersOf(value)) contents.push(member);
    }
    return contents;
  }

  private membersOf(value: object): unknown[] {
    try {
      const hidden = this.instance.privateFields.map((read) => read(value));
      // Descriptors run none of the user's getters.
      const fields = Object.entries(Object.getOwnPropertyDescriptors(value))
        .filter(([, field]) => field.enumerable === true)
        .flatMap(([key, field]): unknown[] => [key, field.value]);
      return [...hidden, ...fields, ...entriesOf(value)];
    } catch {
      // A draft of a node's state cannot be read after its step.
      return [];
    }
  }
}

/** `instanceof` would miss the collections of another realm, such as that of a test runner. */
function entriesOf(value: object): unknown[] {
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  return tag === 'Map' || tag === 'Set' ? [...(value as Set<unknown>).entries()].flat() : [];
}

function isReference(value: unknown): value is object {
  return Object(value) === value;
}
