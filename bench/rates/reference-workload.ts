import { cpuClock } from '../timing/cpu-clock.js';

const MESSAGES = 30_000;
const REPETITIONS = 3;

const clock = cpuClock();

/**
 * Returns the CPU time of a fixed workload, which shows how fast this machine is now. Like a simulation, the workload
 * allocates small objects and looks them up. It uses none of our code, so a slower engine does not slow it down.
 */
export function timeReferenceWorkload(): number {
  const timesMs = Array.from({ length: REPETITIONS }, () => {
    const startNs = clock.nowNs();
    exchangeMessages();
    return (clock.nowNs() - startNs) / 1e6;
  });
  return timesMs.toSorted((a, b) => a - b)[REPETITIONS >> 1]!;
}

/** Any edit of this function invalidates the recorded rates. */
function exchangeMessages(): void {
  const inboxes = new Map<string, { index: number; text: string }[]>();
  for (let index = 0; index < MESSAGES; index++) {
    const to = `n${(index * 7919) % 509}`;
    const message = { index, text: JSON.stringify({ to, entries: [index % 7, index % 11] }) };
    inboxes.set(to, [...(inboxes.get(to) ?? []).slice(-7), message]);
  }
}
