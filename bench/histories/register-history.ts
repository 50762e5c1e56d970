import { Choices } from '../../engine/random/choices.js';
import type { HistoryEvent } from '../../engine/history.js';

export interface RegisterHistoryOptions {
  readonly operations: number;
  /** The number of clients. Each has at most one operation in progress. */
  readonly clients: number;
  /** One in this many operations has an unknown outcome (`info`). Its client then continues as a new process. */
  readonly unknownEvery: number;
  readonly seed: string;
}

interface TimedEvent {
  readonly time: number;
  readonly order: number;
  act(): void;
}

/**
 * Generates a read/write register history that is linearizable by construction: each operation takes effect at a random
 * instant between its call and return.
 */
export function registerHistory(options: RegisterHistoryOptions): HistoryEvent[] {
  const choices = new Choices(options.seed);
  const stream = choices.stream('bench.history', '', 0);
  const draw = (below: number): number => Math.floor(choices.draw(stream) * below);
  const history: HistoryEvent[] = [];
  const steps: TimedEvent[] = [];
  const emit = (event: Omit<HistoryEvent, 'index'>): void => void history.push({ index: history.length, ...event });
  let register: number | null = null;
  let processes = options.clients;
  const perClient = Math.ceil(options.operations / options.clients);
  let order = 0;
  for (let client = 0; client < options.clients; client++) {
    let process = client;
    let time = draw(1_000);
    for (let number = 0; number < perClient; number++) {
      const mine = process;
      const written = client * perClient + number;
      const isWrite = draw(2) === 0;
      const unknown = draw(options.unknownEvery) === 0;
      const f = isWrite ? 'write' : 'read';
      const begin = time;
      const point = begin + 1 + draw(1_000);
      const end = point + 1 + draw(1_000);
      let seen: number | null = null;
      const at = (when: number, act: () => void): void => void steps.push({ time: when, order: order++, act });
      at(begin, () => emit({ time: begin, type: 'invoke', process: mine, f, value: isWrite ? written : null }));
      at(point, () => {
        if (isWrite) register = written;
        seen = register;
      });
      at(end, () => {
        emit({
          time: end,
          type: unknown ? 'info' : 'ok',
          process: mine,
          f,
          value: isWrite ? written : unknown ? null : seen,
        });
      });
      if (unknown) process = processes++;
      time = end + 1 + draw(1_000);
    }
  }
  steps.sort((a, b) => a.time - b.time || a.order - b.order);
  for (const step of steps) step.act();
  return history;
}
