import type { Fault } from './fault.js';
import type { IgnoredField } from './ignored-fields.js';
import { plainEquals } from '../content/plain.js';

/**
 * A fault in the plan that was never injected, or a field of a fault that has no effect. This excludes timed faults that
 * were scheduled after the end of the run.
 */
export interface IdleFault {
  readonly fault: Fault;
  /** The fault's zero-based index in the plan. */
  readonly number: number;
  /** How many events of the kind that triggers the fault occurred, at any node. Null for a timed fault. */
  readonly came: number | null;
  /**
   * The reason why the fault was not injected. `waiting`: the trigger never fired. `ahead`: the run ended during the
   * `after` delay. `nobody`: the selector matched no node. With `field`, the entry is only about `ignored`.
   */
  readonly stage: 'waiting' | 'ahead' | 'nobody' | 'field';
  readonly ignored?: IgnoredField;
  /** The roles that a fault selector asked for but that no node had at the time. */
  readonly missing: readonly string[];
  /** The roles that the nodes had when a selector failed to match. */
  readonly roles: readonly string[];
}

/** Records the roles that selectors failed to match, and the roles that existed instead. */
export class MissingRoles {
  private readonly missing = new Set<string>();
  private readonly seen = new Set<string>();

  readonly note = (role: string, roles: readonly string[]): void => {
    this.missing.add(role);
    for (const name of roles) this.seen.add(name);
  };

  summary(): Pick<IdleFault, 'missing' | 'roles'> {
    return { missing: [...this.missing], roles: [...this.seen] };
  }
}

/**
 * True if two faults begin the same endless partition, and their triggers differ only in the peer. For example, n1 is
 * isolated when n3 answers it, or when n4 does. Once one has been injected, the other has nothing left to do.
 */
export function areAlternatives(a: Fault, b: Fault): boolean {
  const withoutPeer = (fault: Fault): object => ({ ...fault, when: { ...fault.when, peer: null } });
  return (
    a.do === 'partition' && a.for === undefined && a.when !== undefined && plainEquals(withoutPeer(a), withoutPeer(b))
  );
}
