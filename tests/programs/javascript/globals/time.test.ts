import { afterEach, describe, expect, test, vi } from 'vitest';
import { watchAmbientCalls } from '../../../../host/workers/ambient/ambient-calls.js';
import { evaluate, evaluateReally } from './results.js';

const SLEEP = `const { setTimeout: sleep } = require('timers/promises');`;

afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

describe('clocks', () => {
  const readings = `
    await require('util').promisify(setTimeout)(1000);
    await new Promise(process.nextTick);
    class Stamp extends Date {}
    const year = new Intl.DateTimeFormat(undefined, { year: 'numeric' });
    return [Date.now(), +new Date(), +new Stamp(), +new (new Date(0).constructor)(), Date.parse(Date()),
      performance.timeOrigin + performance.now(), performance.timeOrigin + new Event('a').timeStamp,
      require('vm').runInNewContext('Date.now()'), new File([], 'a').lastModified,
      new Stamp() instanceof Stamp && structuredClone(new Date()) instanceof Date, year.format(), year.formatToParts()[0].value];`;
  const expected = [...Array<number>(9).fill(Date.UTC(2030, 0, 1, 0, 0, 1)), true, '2030', '2030'];

  test('every clock shows simulated time', async () => {
    expect(await evaluate(readings)).toEqual(expected);
  });

  test("are unaffected by the test runner's fake timers, and leave them in place", async () => {
    vi.useFakeTimers({ now: 5 });
    expect(await evaluate(readings)).toEqual(expected);
    expect([Date.now(), vi.getTimerCount()]).toEqual([5, 0]);
  });

  test('do not trigger the check for ambient calls', async () => {
    const warn = vi.fn();
    const progress = new Int32Array(16);
    const restore = watchAmbientCalls(progress, { warn });
    const active = `globalThis.watch(1); ${readings.replace('return', 'Math.random(); const all =')} watch(0); return all;`;
    vi.stubGlobal('watch', (value: number) => progress.fill(value));
    expect(await evaluate(active).finally(() => (restore(), vi.unstubAllGlobals()))).toEqual(expected);
    expect(warn).not.toHaveBeenCalled();
  });

  test('marks, measures and observers use simulated time', async () => {
    const body = `${SLEEP}
      const { performance: imported, PerformanceObserver, monitorEventLoopDelay } = require('perf_hooks');
      const [seen, delay, start] = [[], monitorEventLoopDelay({ resolution: 20 }), performance.now()];
      delay.enable();
      new PerformanceObserver((list) => seen.push(...list.getEntries())).observe({ entryTypes: ['measure'] });
      await sleep(5); performance.mark('a'); await sleep(20); performance.measure('since a', 'a'); await sleep(1);
      return [imported === performance, start > 0, seen, performance.eventLoopUtilization(), Math.round(delay.mean / 1e6)];`;
    const measure = { name: 'since a', entryType: 'measure', startTime: 5, duration: 20, detail: null };
    expect(await evaluate(body)).toEqual([true, true, [measure], { idle: 26, active: 0, utilization: 0 }, 20]);
  });

  test('signals abort timers', async () => {
    const body = `
      const signal = AbortSignal.any([new AbortController().signal, AbortSignal.timeout(35)]);
      const seen = [];
      try {
        for await (const _ of require('timers/promises').setInterval(10, 0, { signal })) seen.push(performance.now());
      } catch (error) { seen.push(error.code, error.cause.name, performance.now()); }
      return seen;`;
    expect(await evaluate(body)).toEqual([10, 20, 30, 'ABORT_ERR', 'TimeoutError', 35]);
  });
});

describe('the time zone and the locale', () => {
  // oxfmt-ignore
  const texts = [
    '2030-03-04', '0001-02', '2030-03-04T05:06', '2030-03-04T05:06:07.089Z', '2030-03-04T05:06:07-03:00',
    '2030-03-04 05:06', '2030-3-4', '3/4/2030 5:06 PM', 'March 4, 2030', '4 Mar 2030 05:06 +0100', 'nonsense', '',
    'Mon, 04 Mar 2030 05:06:07 GMT', 'Mar 4 2030 05:06 EST', 'Mar 4 2030 (GMT)', '04-Mar-2030 05:06:07',
  ];
  const body = `
    const date = new Date(2030, 11, 31, 23, 30);
    const moved = new Date(date); moved.setHours(25); moved.setMonth(5, 2);
    return [${JSON.stringify(texts)}.map((text) => [Date.parse(text), new Date(text), new Date(Object(text))]),
      date, moved, date.getDay(), date.getDate(), date.getYear(), date.getTimezoneOffset(), new Date(NaN) + '',
      new Date(null), new Date(undefined), new Date([2030, 1]), date.toDateString(), date.toTimeString().slice(0, 17),
      date.toLocaleString('en-US'), date.toLocaleTimeString('de', { timeZone: 'Asia/Tokyo' }),
      Intl.DateTimeFormat('en-GB', { timeStyle: 'short' }).format(date)];`;

  test('dates behave as they do on a computer in UTC', async () => {
    vi.stubEnv('TZ', 'UTC');
    const inUtc = await evaluateReally(body);
    vi.stubEnv('TZ', 'Pacific/Chatham');
    expect(await evaluateReally(body)).not.toEqual(inUtc);
    expect(await evaluate(body)).toEqual(inUtc);
  });

  test('the default locale is en-US', async () => {
    const body = `return [(1234.5).toLocaleString(), (1234.5).toLocaleString('de'), 'ä'.localeCompare('z'),
      new Intl.NumberFormat('tlh').resolvedOptions().locale, new Intl.Collator() instanceof Intl.Collator];`;
    expect(await evaluate(body)).toEqual(['1,234.5', '1.234,5', -1, 'en-US', true]);
  });
});
