import { Choices } from '../../engine/random/choices.js';
import type { HistoryEvent, Value } from '../../engine/history.js';
import { BEHAVIOURS, type Behaviour, type ObjectName } from './object-behaviours.js';

export interface ObjectHistoryOptions {
  readonly object: ObjectName;
  readonly operations: number;
  /** The number of clients. Each has at most one operation in progress. */
  readonly clients: number;
  /** The number of keys, each an independent object; 0 for a single object without a key. */
  readonly keys: number;
  /** The number of distinct values to write; 0 makes every value unique. */
  readonly values: number;
  readonly seed: string;
}

interface Running {
  readonly f: string;
  readonly key: string | undefined;
  readonly object: ReturnType<Behaviour['start']>;
  readonly input: Value;
  happened: boolean;
  output: Value;
}

/**
 * Generates a history that is linearizable by construction: each operation takes effect between its call and return.
 */
export function objectHistory(options: ObjectHistoryOptions): HistoryEvent[] {
  const choices = new Choices(options.seed);
  const stream = choices.stream('bench.objects', '', 0);
  const draw = (below: number): number => Math.floor(choices.draw(stream) * below);
  const history: HistoryEvent[] = [];
  const running: (Running | undefined)[] = Array.from({ length: options.clients }, () => undefined);
  const objects = new Map<string | undefined, ReturnType<Behaviour['start']>>();
  let [started, open] = [0, 0];
  const emit = (type: 'invoke' | 'ok', process: number, { f, key }: Running, value: Value): void => {
    history.push({
      index: history.length,
      time: history.length,
      type,
      process,
      f,
      ...(key !== undefined && { key }),
      value,
    });
  };
  while (started < options.operations || open > 0) {
    const client = draw(options.clients);
    const one = running[client];
    if (one === undefined) {
      if (started >= options.operations) continue;
      const key = options.keys === 0 ? undefined : `k${draw(options.keys)}`;
      const object = objects.get(key) ?? BEHAVIOURS[options.object].start();
      objects.set(key, object);
      const before = started;
      const fresh = (): number => (options.values === 0 ? before : draw(options.values));
      const [f, input] = object.ask({ client, started, draw, fresh });
      const begun: Running = { f, key, object, input, happened: false, output: input };
      running[client] = begun;
      started++;
      open++;
      emit('invoke', client, begun, input);
    } else if (!one.happened) {
      one.happened = true;
      one.output = one.object.answer(one.f, one.input);
    } else {
      emit('ok', client, one, one.output);
      running[client] = undefined;
      open--;
    }
  }
  return history;
}

/** Replaces the result of one read near the end of the history with a wrong value. */
export function withLateFault(history: readonly HistoryEvent[], wrong: Value): HistoryEvent[] {
  const at = history.findLastIndex(
    (event, i) => i < 0.98 * history.length && event.type === 'ok' && event.f === 'read' && event.value !== wrong,
  );
  return history.map((event, i) => (i === at ? { ...event, value: wrong } : event));
}

/**
 * Generates three keys that are too hard for the search (50 clients, few distinct strings) and one with a lost write.
 */
export function besideHardKeys(seed: string): HistoryEvent[] {
  const hard = objectHistory({ object: 'text', operations: 600, clients: 50, keys: 3, values: 12, seed });
  const steps = [
    ['write', 'a', 'a'],
    ['write', 'b', 'b'],
    ['read', null, 'a'],
  ] as const;
  const lost = steps.flatMap(([f, input, output]) => [
    { type: 'invoke' as const, f, value: input },
    { type: 'ok' as const, f, value: output },
  ]);
  const easy = lost.map((event) => ({ ...event, index: 0, time: 0, process: 50, key: 'easy' }));
  const middle = hard.length >>> 1;
  return [...hard.slice(0, middle), ...easy, ...hard.slice(middle)].map((event, i) => ({
    ...event,
    index: i,
    time: i,
  }));
}
