import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { leaseMonitor, type LeaseRole } from '../monitors/lease.js';
import { mutexMonitor } from '../monitors/mutex.js';
import { canonical, sameValue, showValue } from '../values.js';
import { modelFrom, EVERYTHING, type Model, type OperationRule } from './model.js';
import { failedWith } from './refusal.js';
import { READ } from '../history/signature.js';

// An attempt to acquire a lock that is already held either returns false or fails with one of these errors.
const failedAsTaken = failedWith(['taken', 'held', 'busy', 'locked']);

function refused(operation: Operation): boolean {
  return operation.outcome === 'ok' ? operation.output === false : failedAsTaken(operation);
}

/**
 * Describes an operation in the form `release by alice`. The word "by" makes it clear that the input is the client's
 * name, not a ticket returned by `acquire`.
 */
function byName({ f, input, output }: Operation): string | undefined {
  if (input === null) return undefined;
  return `${f} by ${showValue(input)}${output === false ? ' → false' : ''}`;
}

const RELEASE_NAMES: readonly string[] = ['unlock'];

// The current holder's name as a one-element list, or an empty list if the lock is free.
type Holder = readonly Value[];

/**
 * A lock. The input of `acquire` and `release` is the client's name (null if unknown), and only the holder may release
 * the lock. An acquire that returns `false`, or fails with the error `taken`, means that the lock was already held.
 */
export const mutex = modelFrom<Holder>({
  name: 'mutex',
  summary: 'a lock with acquire and release; each operation takes the name of the client as its input',
  init: () => [],
  operations: {
    acquire: {
      also: ['lock', 'try-acquire', 'try-lock'],
      signature: { takes: 'name', replies: 'result' },
      step(holder, operation) {
        if (refused(operation)) return holder.length > 0 ? [holder] : [];
        return holder.length === 0 ? [[operation.input]] : [];
      },
      pure: refused,
      observed: refused,
      moves: ({ input }) => [input, 1],
      about: (operation) => (refused(operation) ? EVERYTHING : operation.input),
      describe: byName,
    },
    release: {
      also: RELEASE_NAMES,
      signature: { takes: 'name', replies: 'success' },
      describe: byName,
      step: (holder, { input }) => (sameValue(holder, [input]) ? [[]] : []),
      moves: ({ input }) => [input, -1],
      about: ({ input }) => input,
    },
  },
  monitors: [
    mutexMonitor((operation) => {
      const { f, input } = operation;
      if (f === 'release' || RELEASE_NAMES.includes(f)) return { release: input };
      return refused(operation) ? 'refused' : { acquire: input };
    }),
  ],
  show: (holder) => (holder.length === 0 ? 'free' : `held by ${canonical(holder[0])}`),
});

/**
 * Returns the model of a counting semaphore. The input of `acquire` and `release` is the number of permits (null means
 * one).
 *
 * @throws RangeError if `permits` is not a positive integer.
 */
export function semaphoreOf(permits: number): Model<number> {
  if (!Number.isSafeInteger(permits) || permits < 1)
    throw new RangeError(`expected a positive integer number of permits for a semaphore, got ${permits}`);
  const asked = (input: Value): number => (typeof input === 'number' ? input : 1);
  const badInput = (input: Value): string | undefined =>
    input === null || (Number.isSafeInteger(input) && (input as number) > 0)
      ? undefined
      : 'a number of permits, or null for 1';
  const acquire: OperationRule<number> = {
    also: ['try-acquire'],
    signature: { takes: 'name', replies: 'result' },
    step(free, operation) {
      const fits = asked(operation.input) <= free;
      if (refused(operation)) return fits ? [] : [free];
      return fits ? [free - asked(operation.input)] : [];
    },
    pure: refused,
    observed: refused,
    badInput,
  };
  return modelFrom<number>({
    name: permits === SEMAPHORE_PERMITS ? 'semaphore' : `semaphore:${permits}`,
    summary: `a semaphore with ${permits} permits that supports acquire and release (use semaphore:N for N permits)`,
    init: () => permits,
    operations: {
      acquire,
      release: {
        signature: { takes: 'name', replies: 'success' },
        step: (free, { input }) => (free + asked(input) <= permits ? [free + asked(input)] : []),
        badInput,
      },
    },
    show: (free) => `${free} free`,
  });
}

const SEMAPHORE_PERMITS = 2;

/** A counting semaphore with 2 permits. Use `semaphoreOf` for another number. */
export const semaphore = semaphoreOf(SEMAPHORE_PERMITS);

/** The highest token issued, the highest token that the store has seen, and the stored value. */
interface Fenced {
  readonly given: number;
  readonly seen: number;
  readonly value: Value;
}

const isStale = ({ output }: Operation): boolean => output === false;

/**
 * A lease with fencing tokens, and the store that it guards. A lease may expire at any time, so `acquire` always
 * succeeds and returns a token higher than all earlier ones. `write` takes `[token, value]`. It returns `false` if the
 * store has seen a higher token, and otherwise stores the value.
 */
export const lease = modelFrom<Fenced>({
  name: 'lease',
  summary: 'a lease with acquire (returns a fencing token), write [token, value] (rejects stale tokens) and read',
  init: () => ({ given: 0, seen: 0, value: null }),
  operations: {
    acquire: {
      signature: READ,
      // An indeterminate acquire leaves the state unchanged: its token is unknown, and no other operation depends on
      // it.
      step: (state, { output }) => {
        if (output === undefined) return [state];
        return typeof output === 'number' && output > state.given ? [{ ...state, given: output }] : [];
      },
      about: ({ output }) => (output === undefined ? undefined : ['token', output]),
    },
    release: {
      signature: { takes: 'nothing', replies: 'nothing' },
      pure: true,
      blind: true,
      step: (state) => [state],
      about: () => undefined,
    },
    write: {
      signature: { takes: ['token', 'value'], replies: 'result' },
      step(state, operation) {
        const [token, value] = operation.input as unknown as readonly [number, Value];
        if (isStale(operation)) return token < state.seen ? [state] : [];
        if (token >= state.seen) return [{ ...state, seen: token, value }];
        return operation.output === undefined ? [state] : [];
      },
      pure: isStale,
      // Any write with a higher token could have caused the rejection, so a rejected write depends on all values.
      about: (operation) =>
        isStale(operation) ? EVERYTHING : ['value', (operation.input as unknown as readonly [number, Value])[1]],
      badInput: (input) =>
        Array.isArray(input) && input.length === 2 && typeof input[0] === 'number'
          ? undefined
          : 'a pair [token, value]',
    },
    read: {
      also: ['get', 'r'],
      signature: READ,
      pure: true,
      step: (state, { output }) => (output === undefined || sameValue(output, state.value) ? [state] : []),
      about: ({ output }) => (output === undefined ? undefined : ['value', output]),
    },
  },
  monitors: [leaseMonitor(leaseRole)],
});

function leaseRole(operation: Operation): LeaseRole {
  const { f, input, output } = operation;
  if (f === 'acquire') return { acquired: output };
  if (f === 'release') return 'nothing';
  if (f !== 'write') return { read: output as Value };
  const [token, value] = input as unknown as readonly [number, Value];
  return isStale(operation) ? { stale: token } : { written: value, token };
}
