/*
 * A goal may combine crashes with other faults. Its feedback must not send a student to the code for restarts if the same
 * seed fails without a crash.
 */
import { UPDATES_PROPERTY } from '../exercises/update-checks.js';

/** True for a property that holds under any subset of a goal's faults. Others may need a crash, as a second election does. */
export function isAboutData(property: string | null): boolean {
  return property === UPDATES_PROPERTY || property === 'linearizable';
}

/** Returns the other faults, or undefined if there is no crash. */
export function withoutCrashes<F extends { readonly do: string }>(faults: readonly F[] = []): F[] | undefined {
  const others = faults.filter((fault) => fault.do !== 'crash');
  return others.length < faults.length ? others : undefined;
}
