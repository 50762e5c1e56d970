import { getOrInsert } from '../../base/maps.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import type { AnyProtocol } from '../protocol/protocol.js';

/** About one run. With ten times as many, a short campaign of Raft takes a tenth longer. */
const TRIAL_STEPS = 5_000;

const trials = new WeakMap<AnyProtocol, SharingTrial>();

/**
 * Decides whether a protocol's runs with a disk may draft only `durable`. That is faster than drafting the whole state,
 * and gives the same run, unless a handler changes an object that is in `durable` and in a second place. Only drafts of
 * the whole state can follow such an object, and notice it. So a protocol's first steps have those drafts, and it keeps
 * them once it has made such a change. Runs in recorded mode, such as the repetition of a failure, notice a later one.
 */
export class SharingTrial {
  /** The steps that have been taken with drafts of the whole state. */
  steps = 0;
  hasChangedSharedDurable = false;

  static of(protocol: AnyProtocol): SharingTrial {
    return getOrInsert(trials, protocol, () => new SharingTrial(nodeKindOf(protocol).hasUserHandlers));
  }

  private constructor(private readonly hasUserHandlers: boolean) {}

  get needsWholeState(): boolean {
    return this.hasUserHandlers && (this.hasChangedSharedDurable || this.steps < TRIAL_STEPS);
  }
}
