import { install } from '@sinonjs/fake-timers';
import type { Workload } from '../rows.js';
import { startQuiet } from './quiet.js';
import { startRegister } from './register.js';

/** A system on the global timers, and the virtual time for which it runs. */
export interface TimerProgram {
  readonly durationMs: number;
  start(seed: number): { readonly delivered: number };
}

export const TIMER_PROGRAMS: Readonly<Record<Workload, TimerProgram>> = {
  register: { durationMs: 10_000, start: (seed) => startRegister(seed, 3, 50) },
  busy: { durationMs: 10_000, start: (seed) => startRegister(seed, 30, 1) },
  quiet: { durationMs: 3_600_000, start: startQuiet },
};

/** Runs the seeds 1 to `seeds`, and returns the total of delivered messages. */
export function runSeeds(program: TimerProgram, seeds: number): number {
  let delivered = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const clock = install({ toFake: ['setTimeout', 'clearTimeout', 'setInterval'] });
    try {
      const network = program.start(seed);
      // The programs use callbacks, so they do not need the slower `tickAsync`.
      clock.tick(program.durationMs);
      delivered += network.delivered;
    } finally {
      clock.uninstall();
    }
  }
  return delivered;
}
