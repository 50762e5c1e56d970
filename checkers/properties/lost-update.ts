import type { Value } from '../../engine/history.js';
import { canonical, showValue } from '../values.js';
import { broken, type PropertyFinding, type PropertyOptions, type PropertyVerdict } from './finding.js';
import { checkOnline, OnlineProperty } from './online-property.js';

/** A client read or replaced the value of a key. */
export interface UpdateEvent {
  readonly type: 'read' | 'write';
  /** The name of the client. */
  readonly who: string;
  readonly key: Value;
  /** The value that was read. It is not needed for a write. */
  readonly value?: Value;
}

/**
 * Checks for lost updates (P4 in Berenson et al., *A Critique of ANSI SQL Isolation Levels*, 1995): two clients must
 * not both read the same value and then replace it. For example, if a and b both read 1, then a writes 2 and b writes
 * 3, a's update is lost. Every value must be written only once, so that it identifies a version.
 */
export function noLostUpdate(
  trace: readonly UpdateEvent[],
  options?: PropertyOptions,
): PropertyVerdict<'no lost update'> {
  return checkOnline('no lost update', trace, new NoLostUpdate(options));
}

/**
 * The incremental form of `noLostUpdate`. It stores each read until the same client writes that key, and remembers the
 * first client to replace each value.
 */
export class NoLostUpdate extends OnlineProperty<UpdateEvent, 'no lost update'> {
  private readonly read = new Map<string, Value>();
  private readonly replaced = new Map<string, { readonly who: string; readonly at: number }>();

  protected judge({ type, who, key, value }: UpdateEvent, at: number): PropertyFinding<'no lost update'> | undefined {
    const place = canonical([who, key]);
    const known = this.read.get(place);
    if (type === 'read') {
      if (known === undefined) this.remember(1);
      this.read.set(place, value ?? null);
      return undefined;
    }
    // A client that writes without reading first (a blind write) cannot cause a lost update.
    if (known === undefined) return undefined;
    this.read.delete(place);
    const version = canonical([key, known]);
    const before = this.replaced.get(version);
    if (before === undefined) {
      this.replaced.set(version, { who, at });
      return undefined;
    }
    const what = `${showValue(key)} = ${showValue(known)}`;
    const says =
      before.who === who
        ? `${who} replaced ${what} twice, so its first update is lost`
        : `${before.who} and ${who} both read ${what} and replaced it, so ${before.who}'s update is lost`;
    return broken('no lost update', says, [before.at, at]);
  }
}
