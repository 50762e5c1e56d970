import type { Plain } from '../protocol/shape.js';
import { filledIn } from '../operations/template.js';

/** Results that clients save for use in the arguments of later requests, as `$token` or `$token.number`. */
export class KeptResults {
  /** Keyed by client and name. */
  private readonly results = new Map<string, Plain>();

  /** Matches the saved results within a string, as in `/orders/$order.id`. */
  private readonly inText: RegExp;

  /** @param names all names under which the workload or the script may save a result */
  constructor(private readonly names: ReadonlySet<string>) {
    this.inText = new RegExp(`\\$(?:${[...names].join('|')})\\b(?:\\.\\w+)*`, 'g');
  }

  /** True if the variable refers to a saved result or to one of its fields. */
  has(variable: string): boolean {
    return this.names.size > 0 && this.names.has(pathOf(variable)[0]!);
  }

  keep(client: string, name: string, result: Plain): void {
    this.results.set(`${client} ${name}`, result);
  }

  /** Clears a saved result. The name resolves to null until a result is saved under it again. */
  forget(client: string, name: string): void {
    this.results.delete(`${client} ${name}`);
  }

  /** Returns `args` with the references to saved results replaced by their values. */
  fillIn(args: Plain, client: string): Plain {
    if (this.names.size === 0) return args;
    return filledIn(
      args,
      (variable) => (this.has(variable) ? this.find(client, pathOf(variable)) : variable),
      this.inText,
    );
  }

  private find(client: string, [name, ...fields]: readonly string[]): Plain {
    let part = this.results.get(`${client} ${name!}`);
    for (const field of fields) {
      if (typeof part !== 'object' || part === null || !Object.hasOwn(part, field)) return null;
      part = (part as Readonly<Record<string, Plain>>)[field];
    }
    return part ?? null;
  }
}

function pathOf(variable: string): string[] {
  return variable.slice(1).split('.');
}
