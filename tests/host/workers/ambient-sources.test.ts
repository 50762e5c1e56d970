import { execFileSync } from 'node:child_process';
import crypto from 'node:crypto';
import { createRequire } from 'node:module';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { AMBIENT_SOURCES, ambientSourcesOf, type AmbientName } from '../../../base/ambient-sources.js';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, type Scenario } from '../../../harness/index.js';
import { expectHolds, expectNoCounterexample, expectNoFailure } from '../../../host/api/testing.js';
import { verifyScenario } from '../../../analysis/search/fuzz/verify.js';
import { withPoisonedGlobals } from '../../../host/workers/jobs/poison.js';

const NAMES = Object.keys(AMBIENT_SOURCES) as AmbientName[];
const { Temporal } = globalThis as unknown as {
  Temporal: { Now: object; Instant: { fromEpochMilliseconds(ms: number): { add(duration: object): object } } };
};

/** Every function of the objects whose job is time or randomness, and every such name elsewhere. */
const FAMILIES: readonly (readonly [prefix: string, owner: object, names: RegExp])[] = [
  ['', globalThis, /^set[A-Z]|random|clock|^now/i],
  ['Temporal.Now.', Temporal.Now, /^(?!timeZoneId)/],
  ['Date.', Date, /^(?!parse|UTC)/],
  ['Math.', Math, /random/i],
  ['crypto.', Object.getPrototypeOf(globalThis.crypto) as object, /^(?!constructor)/],
  ['node:crypto.', crypto, /random/i],
  ['node:timers.', timers, /^set/],
  ['node:timers/promises.', timerPromises, /^set/],
  ['process.', process, /time$/i],
];

/** The globals of Node 26. If a new one has a clock, a timer or randomness, add that to the table. */
const EXAMINED_GLOBALS = `
  Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String Symbol Date Promise RegExp
  Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError globalThis JSON Math Intl
  ArrayBuffer Atomics Uint8Array Int8Array Uint16Array Int16Array Uint32Array Int32Array BigUint64Array BigInt64Array
  Uint8ClampedArray Float32Array Float64Array Float16Array DataView Map BigInt Set Iterator WeakMap WeakSet Proxy
  Reflect FinalizationRegistry WeakRef decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape eval
  isFinite isNaN console process global Buffer clearImmediate setImmediate URL URLSearchParams DOMException
  QuotaExceededError AbortController AbortSignal Event EventTarget CustomEvent TextEncoder TextDecoder
  TransformStream TransformStreamDefaultController WritableStream WritableStreamDefaultController
  WritableStreamDefaultWriter ReadableStream ReadableStreamDefaultReader ReadableStreamBYOBReader
  ReadableStreamBYOBRequest ReadableByteStreamController ReadableStreamDefaultController ByteLengthQueuingStrategy
  CountQueuingStrategy TextEncoderStream TextDecoderStream CompressionStream DecompressionStream clearInterval
  clearTimeout setInterval setTimeout queueMicrotask structuredClone atob btoa BroadcastChannel MessageChannel
  MessagePort Blob File Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
  PerformanceObserverEntryList PerformanceResourceTiming performance URLPattern fetch FormData Headers Request
  Response MessageEvent CloseEvent ErrorEvent WebSocket crypto Crypto CryptoKey SubtleCrypto Temporal SuppressedError
  DisposableStack AsyncDisposableStack SharedArrayBuffer WebAssembly Navigator navigator Storage localStorage
  sessionStorage __filename module exports __dirname require`.split(/\s+/);

describe('the table', () => {
  it('lists only functions that this Node has', () => {
    expect(ambientSourcesOf(globalThis, createRequire(import.meta.url)).map(({ name }) => name)).toEqual(NAMES);
  });

  it('lists every clock, timer and random function of this Node', () => {
    const found = FAMILIES.flatMap(([prefix, owner, names]) =>
      Object.entries(Object.getOwnPropertyDescriptors(owner))
        .filter(([name, { value }]) => names.test(name) && typeof value === 'function')
        .map(([name]) => prefix + name),
    );
    expect(NAMES).toEqual(expect.arrayContaining(found));
  });

  it('has been compared with every global of this Node', () => {
    const script = 'process.stdout.write(Object.getOwnPropertyNames(globalThis).join(" "))';
    const names = execFileSync(process.execPath, { input: script, encoding: 'utf8' }).split(' ');
    expect(names.filter((name) => !EXAMINED_GLOBALS.includes(name))).toEqual([]);
  });
});

/** A node that calls `work` in each step, and stores the result. */
function scenarioOf(work: () => unknown): Scenario {
  const protocol = defineProtocol<{ durable: { last: string }; timers: { tick: undefined } }>({
    name: 'caller',
    durable: () => ({ last: '' }),
    onStart: (node) => node.setTimer('tick', 1_000),
    onTimer: {
      tick(node) {
        node.durable.last = String(work());
        node.setTimer('tick', 1_000);
      },
    },
  });
  const notChecked = { results: 'a test', 'state outside the nodes': 'a test' };
  return defineScenario({ protocol, name: 'caller', summary: 'A test.', nodes: 1, until: '10ms', notChecked });
}

const ARGUMENTS: Partial<Record<AmbientName, () => unknown[]>> = {
  'crypto.getRandomValues': () => [new Uint32Array(2)],
  'node:crypto.randomBytes': () => [8],
  'node:crypto.randomFillSync': () => [new Uint32Array(2)],
  'node:crypto.randomFill': () => [new Uint32Array(2), () => {}],
  'node:crypto.randomInt': () => [1e9],
};

function callerOf(name: AmbientName): () => unknown {
  const { owner, key } = ambientSourcesOf(globalThis, createRequire(import.meta.url)).find((one) => one.name === name)!;
  return () => Reflect.apply(Reflect.get(owner, key) as () => unknown, owner, ARGUMENTS[name]?.() ?? []);
}

const LINE = String.raw`ambient-sources\.test\.ts:\d+`;
const holds = (work: () => unknown) => () => expectHolds(scenarioOf(work), { seed: '1' });

describe.each(NAMES)('%s', (name) => {
  const call = callerOf(name);

  it('fails verify', () => {
    expect(verifyScenario(scenarioOf(call), '1', withPoisonedGlobals).findings).toMatchObject([
      { property: 'determinism' },
    ]);
  });

  if (AMBIENT_SOURCES[name] === 'timer') {
    it('fails a test, with its name and line', () => {
      expect(holds(call)).toThrow(new RegExp(`^✗[^]*${name} is not deterministic[^]*${LINE}`));
    });
    return;
  }

  it('passes if it is only logged', () => holds(() => console.log(call()))());

  // `randomFill` returns nothing.
  if (name !== 'node:crypto.randomFill')
    it('leaves a test undecided if it is stored', () => {
      expect(holds(call)).toThrow(new RegExp(`^\\? [^]*${name} at .*${LINE}`));
    });
});

describe('a test', () => {
  const expired = (): boolean => new Date().getTime() - START_MS > 3_600_000;
  const START_MS = Date.now();

  it('names the reading that changes a run, and not the one that is logged', async () => {
    const scenario = scenarioOf(() => (console.log(performance.now()), expired()));
    const message = await expectNoFailure(scenario, { seeds: 3 }).catch(String);
    expect(message).toMatch(/undecided[^]*new Date\(\) at expired/);
    expect(message).not.toContain('performance.now');
  });

  it('notices a rare random event', () => {
    expect(holds(() => Math.random() < 1e-6 || Math.random() > 1 - 1e-6)).toThrow(/Math\.random/);
  });

  it('allows calculations with dates, as verify does', () => {
    const calculate = (): string =>
      new Date(Date.UTC(2020, 1)).toISOString() +
      Temporal.Instant.fromEpochMilliseconds(0).add({ hours: 1 }).toString();
    holds(calculate)();
    expect(verifyScenario(scenarioOf(calculate), '1', withPoisonedGlobals).findings).toEqual([]);
  });

  it('finds a real timer in a campaign and in an exploration', async () => {
    const scenario = scenarioOf(() => setTimeout(() => {}, 1));
    const failure = new RegExp(`setTimeout is not deterministic[^]*${LINE}`);
    await expect(expectNoFailure(scenario, { seeds: 2 })).rejects.toThrow(failure);
    expect(() => expectNoCounterexample(scenario)).toThrow(failure);
  });

  it('fails on console.assert', () => {
    expect(holds(() => console.assert(false, 'lost %d', 2))).toThrow(/AssertionError: lost 2/);
    holds(() => console.assert(true))();
  });

  it('leaves the globals as they were', () => {
    const current = (): unknown[] => [setTimeout, Date, Date.now, console.log, Object.hasOwn(performance, 'now')];
    const before = current();
    expect(holds(() => setTimeout(() => {}))).toThrow('setTimeout');
    expect(current()).toEqual(before);
  });
});
