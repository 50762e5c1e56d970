import { isObject } from '../../../base/objects.js';
import { isBytes } from '../../../engine/content/bytes.js';
import { formatValue } from '../../../engine/content/format-plain.js';
import { UsageError } from '../../../base/errors.js';
import type { Plain } from '../../../engine/protocol/shape.js';
import { callSite } from '../process/call-site.js';
import { hookMistake } from '../process/hook-mistake.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { asOpaque, type OpaqueObject } from './opaque-object.js';
import { serialize } from './serialize.js';

/** The result of asking a process for its document. */
export type Reading =
  | { readonly kind: 'read'; readonly document: Plain; readonly opaque: readonly OpaqueObject[] }
  | { readonly kind: 'threw'; readonly error: unknown }
  | { readonly kind: 'pending' };

const PENDING: Reading = { kind: 'pending' };

/** Pass this function to `process.local`. */
export function documentOf(process: SimulatedProcess): ExposedDocument {
  return new ExposedDocument(process);
}

/** The function that a process has passed to `splitbrain.document`. */
class ExposedDocument {
  private source: { readonly read: () => unknown; readonly site: string } | undefined;
  private latest: Reading | undefined;

  constructor(private readonly process: SimulatedProcess) {}

  get exists(): boolean {
    return this.source !== undefined;
  }

  register(read: () => unknown): void {
    const { process } = this;
    if (typeof read !== 'function')
      throw hookMistake(
        process,
        `splitbrain.document: expected a function such as () => doc.toJSON(), got ${formatValue(read)}`,
      );
    if (this.exists)
      throw hookMistake(process, 'splitbrain.document is called twice', 'return one object with all parts');
    this.source = { read, site: callSite() ?? process.program };
    process.host.exposesDocument = true;
  }

  /** Calls the function. If its promise waits for a timer or for I/O, each call returns the result of the one before. */
  read(): Reading {
    const earlier = this.latest;
    if (earlier === PENDING) return earlier;
    this.latest = PENDING;
    this.process.step(() => void this.begin());
    const reading = this.latest;
    if (reading === PENDING) return earlier ?? reading;
    this.latest = undefined;
    return reading;
  }

  private async begin(): Promise<void> {
    const { read, site } = this.source!;
    const refuse = (problem: string): Error =>
      new UsageError('programs', `${site}: the document ${problem}`, 'return JSON values, buffers, maps or sets');
    try {
      const document = await read();
      if (document === undefined) throw refuse('is undefined');
      const opaque: OpaqueObject[] = [];
      const copy = serialize(document, refuse, (original, fields) => {
        const found = asOpaque(original, Object.keys(fields).length > 0);
        if (found !== undefined) opaque.push(found);
      });
      this.latest = { kind: 'read', document: canonical(copy), opaque };
    } catch (error) {
      this.latest = { kind: 'threw', error };
    }
  }
}

/** Replicas may insert keys and members in different orders, so maps become sorted objects, and sets sorted lists. */
function canonical(value: Plain): Plain {
  // JSON and many other encodings lose the sign of -0.
  if (value === 0) return 0;
  if (!isObject(value) || isBytes(value)) return value;
  if (Array.isArray(value)) return value.map(canonical);
  const byText = (a: unknown, b: unknown): number => Number(String(a) > String(b)) - Number(String(a) < String(b));
  if (value instanceof Set) return [...value].sort(byText);
  const entries: [string | number, Plain][] = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.sort(([a], [b]) => byText(a, b)).map(([key, field]) => [key, canonical(field)]));
}
