import { UsageError, type Exploration } from '../../../engine/index.js';

/** A declaration about the values at a path. A number is the value at which a counter saturates. */
type Declaration = readonly [path: readonly string[], effect: 'set' | 'ignored' | number];

const ROOTS = ['durable', 'volatile', 'messages', 'timers', 'memory'];

/** A protocol's declarations about one value and, through `at`, about everything inside it. */
export class FieldRules {
  static readonly NONE = new FieldRules([]);
  readonly isSet: boolean;
  readonly isIgnored: boolean;
  /** The value at which a counter saturates. */
  readonly limit: number;
  private readonly fields = new Map<string, FieldRules>();
  private readonly others: FieldRules | null;

  private constructor(declarations: readonly Declaration[]) {
    const own = declarations.flatMap(([path, effect]) => (path.length === 0 ? effect : []));
    this.isSet = own.includes('set');
    this.isIgnored = own.includes('ignored');
    this.limit = Math.min(...own.filter((effect) => typeof effect === 'number'));
    const inside = (field: string): FieldRules | null => {
      const inner = declarations.filter(([[first]]) => first === field || first === '*');
      return inner.length === 0 ? null : new FieldRules(inner.map(([path, effect]) => [path.slice(1), effect]));
    };
    for (const [[first]] of declarations)
      if (first !== undefined && first !== '*') this.fields.set(first, inside(first)!);
    this.others = inside('*');
  }

  /** @throws UsageError if a path does not start with a known root */
  static of({ sets = [], ignored = [], saturating = {} }: Exploration<object>): FieldRules {
    const declaration = (path: string, effect: Declaration[1]): Declaration => {
      const segments = path.split('.');
      if (ROOTS.includes(segments[0]!)) return [segments, effect];
      const expected = `expected a path that starts with one of ${ROOTS.join(', ')}`;
      throw new UsageError('bad-exploration', `exploration: ${expected}, got ${JSON.stringify(path)}`);
    };
    return new FieldRules([
      ...sets.map((path) => declaration(path, 'set')),
      ...ignored.map((path) => declaration(path, 'ignored')),
      ...Object.entries(saturating).map(([path, limit]) => declaration(path, limit)),
    ]);
  }

  /** Returns the rules for a field, an index or a key. */
  at(field: unknown): FieldRules {
    return (this.fields.size > 0 ? this.fields.get(String(field)) : undefined) ?? this.others ?? FieldRules.NONE;
  }
}
