import { expect, it } from 'vitest';
import { workloadNamed } from '../../../checkers/index.js';
import { seconds, type HistoryEvent, type Value } from '../../../engine/index.js';

type Step = Pick<HistoryEvent, 'f' | 'key' | 'value' | 'type'>;

const send = (value: number, type: Step['type'] = 'ok', key = 'x'): Step => ({ f: 'send', key, value, type });
const read = (...value: Value[]): Step => ({ f: 'read', key: 'x', value, type: 'ok' });

/** Each step takes no time, and follows the previous one by a second. By default, the last step is the final read. */
function check(name: string, steps: Step[], options: object = { settledAtUs: seconds(steps.length - 1) }) {
  const history = steps.flatMap((step, i): HistoryEvent[] => {
    const end = { ...step, index: 2 * i + 1, process: i, time: seconds(i) };
    return [{ ...end, index: 2 * i, type: 'invoke', value: step.f === 'read' ? null : step.value }, end];
  });
  return workloadNamed(name)!.judge(history, options);
}

it.each([
  ['pipeline', 'ok', [send(1), read(), send(2, 'info'), send(3, 'info'), read(3, 1)]],
  ['pipeline', 'duplicated', [send(1), read(1, 1)]],
  ['pipeline', 'lost', [send(1), send(2), read(2)]],
  ['pipeline', 'lost', [send(1, 'info'), read(1), read()]],
  ['pipeline', 'unexpected', [send(1, 'fail'), read(1)]],
  ['pipeline', 'unexpected', [send(1, 'ok', 'y'), read(1)]],
  ['pipeline', 'unexpected', [read(1), send(1), read(1)]],
  ['pipeline', 'undecided', [send(1), send(2, 'ok', 'y'), read(1)]],
  ['pipeline:at-least-once', 'ok', [send(1), read(1, 1)]],
  ['pipeline:at-least-once', 'lost', [send(1), read()]],
  ['pipeline:at-most-once,1s', 'ok', [send(1), send(2), read(2), read(2)]],
  ['pipeline:1ms', 'undecided', [send(1), read(1)]],
  ['pipeline:1ms', 'lost', [send(1), read()]],
  ['pipeline:at-most-once', 'duplicated', [send(1), read(1, 1)]],
  ['pipeline:at-most-once', 'undecided', [send(1), read()]],
  ['pipeline:2s', 'ok', [send(1), read(), read(), read(1)]],
  ['pipeline:2s', 'ok', [send(1), read(), read(1), read(1), read(1)]],
  ['pipeline:1500ms', 'undecided', [send(1), read(), read(1), read(1)]],
  ['pipeline:1s', 'undecided', [send(1), { ...read(), type: 'info' as const }, read(1), read(1)]],
  ['pipeline:1999ms', 'late', [send(1), read(), read(), read(1)]],
])('%s gives %s (case %#)', (name, expected, steps) => {
  const { counts, verdict } = check(name, steps);
  expect(Object.keys(counts).join() || verdict).toBe(expected);
});

it('does not take a message on its way for a lost one', () => {
  expect(check('pipeline', [send(1), send(2), read(1)], {}).open).toContain('may be lost or still on their way');
});

it('counts the anomalies that it allows, and measures the lag', () => {
  const steps = [send(1), send(2), send(3), send(4), read(), read(1, 2, 2, 3)];
  expect(check('pipeline:at-least-once,at-most-once', steps).notes).toEqual([
    '4 messages: 1 duplicated, 1 lost; lag: median at least 3.000 s, maximum 4.000 s to 5.000 s',
  ]);
});

it('rejects repeated values, reads of single values and limits without a unit', () => {
  expect(() => check('pipeline', [send(1), send(1)])).toThrow('1 is sent a second time');
  expect(() => check('pipeline', [{ ...read(), value: 1 }])).toThrow('the read returned 1');
  expect(() => check('pipeline:500', [])).toThrow('has no parameter "500"');
});
