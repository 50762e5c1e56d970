import type { NotChecked } from '../../engine/index.js';

const MEASURED = 'history is "measured", so operations and events are not kept';
const UNACCEPTED = `${MEASURED}; to accept that, set notChecked.history to your reason`;

/** Returns the reason for a check that `history: measured` has removed. */
export function whyUnmeasured(declared: Readonly<Record<string, string>> = {}): string {
  return declared['history'] === undefined ? UNACCEPTED : MEASURED;
}

/** True for such a check, unless the scenario has accepted its loss. */
export function isUnmeasuredCheck({ reason }: NotChecked): boolean {
  return reason === UNACCEPTED;
}
