import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { US_PER_MS } from '../../../engine/time.js';
import { prototypeOf, withUnknownMembers } from '../built-ins/unknown-members.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { timeNetwork } from './network-timing.js';
import { requireFunction } from './node-error.js';
import { noteLimit } from '../process/limits.js';

const ENTRY_TYPES = ['function', 'http', 'mark', 'measure', 'net'] as const;
const NS_PER_MS = 1_000_000;

interface Entry {
  readonly name: string;
  readonly entryType: (typeof ENTRY_TYPES)[number];
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

/** A time, or the name of a mark. */
type Moment = number | string;
type MeasureOptions = Partial<{ start: Moment; end: Moment; duration: number; detail: unknown }>;

/** The value of `performance.now()`. It is never 0, which caches such as lru-cache take to mean "does not expire". */
export function performanceNow(process: SimulatedProcess): number {
  return process.uptime() / US_PER_MS || Number.MIN_VALUE;
}

/** The members of `node:perf_hooks` that depend on time. Steps take no time, so the event loop is always idle. */
export function performanceModule(process: SimulatedProcess) {
  const observers = new Set<(entry: Entry) => void>();
  const publish = (entry: Entry): Entry => (observers.forEach((observe) => observe(entry)), entry);
  const now = (): number => performanceNow(process);
  const timeOrigin = process.wallMs() - Math.floor(now());
  const eventLoopUtilization = (later?: { idle: number }, earlier?: { idle: number }) => {
    noteLimit(process, 'resource usage');
    const idle = earlier ? later!.idle - earlier.idle : now() - (later?.idle ?? 0);
    return { idle, active: 0, utilization: 0 };
  };
  const timerify = (timed: (...args: unknown[]) => unknown) =>
    function (this: unknown, ...args: unknown[]): unknown {
      const startTime = now();
      const done = (): void =>
        void publish({ name: timed.name, entryType: 'function', startTime, duration: now() - startTime, detail: args });
      const result: unknown = new.target ? Reflect.construct(timed, args) : timed.apply(this, args);
      return result instanceof Promise ? result.finally(done) : (done(), result);
    };
  const nodeTiming = { name: 'node', entryType: 'node', startTime: 0, nodeStart: 0, loopStart: 0, loopExit: -1 };
  const performance = Object.assign(new EventTarget(), userTiming(now, publish), {
    now,
    timeOrigin,
    nodeTiming,
    eventLoopUtilization,
    timerify,
    toJSON: () => ({ nodeTiming, timeOrigin, eventLoopUtilization: eventLoopUtilization() }),
    markResourceTiming() {},
    clearResourceTimings() {},
    setResourceTimingBufferSize() {},
    onresourcetimingbufferfull: null,
  });
  withUnknownMembers('performance', performance, () => prototypeOf('Performance'));
  const networkTiming = (): true => {
    timeNetwork(process, (entryType, name) => {
      const startTime = now();
      return (detail) => publish({ name, entryType, startTime, duration: now() - startTime, detail });
    });
    return true;
  };
  const PerformanceObserver = observerClass(process, observers, () => process.local(networkTiming));
  const monitorEventLoopDelay = ({ resolution = 10 } = {}) => {
    noteLimit(process, 'resource usage');
    return delayHistogram(resolution);
  };
  return { performance, PerformanceObserver, eventLoopUtilization, timerify, monitorEventLoopDelay };
}

function entryList(entries: () => readonly Entry[]) {
  const getEntries = (): Entry[] => entries().toSorted((a, b) => a.startTime - b.startTime);
  return {
    getEntries,
    getEntriesByType: (type: string) => getEntries().filter(({ entryType }) => entryType === type),
    getEntriesByName: (name: string, type?: string) =>
      getEntries().filter((entry) => entry.name === name && entry.entryType === (type ?? entry.entryType)),
  };
}

function userTiming(now: () => number, publish: (entry: Entry) => Entry): object {
  let entries: Entry[] = [];
  const add = (entry: Entry): Entry => {
    entries.push(Object.defineProperty(entry, 'toJSON', { value: () => ({ ...entry }) }));
    return publish(entry);
  };
  const clear = (type: string, name?: string): void => {
    entries = entries.filter((entry) => entry.entryType !== type || entry.name !== (name ?? entry.name));
  };
  const timeOf = (moment: Moment | undefined): number | undefined => {
    if (typeof moment !== 'string') return moment;
    const mark = entries.findLast(({ name, entryType }) => name === moment && entryType === 'mark');
    if (mark === undefined) throw new DOMException(`The "${moment}" performance mark has not been set`, 'SyntaxError');
    return mark.startTime;
  };
  return {
    ...entryList(() => entries),
    mark: (name: string, { startTime = now(), detail = null } = {}) =>
      add({ name, entryType: 'mark', startTime, duration: 0, detail }),
    measure(name: string, from?: string | MeasureOptions, to?: string): Entry {
      const options: MeasureOptions = typeof from === 'string' ? { start: from } : (from ?? {});
      const { duration, detail = null } = options;
      const start = timeOf(options.start);
      const end =
        timeOf(to ?? options.end) ?? (start !== undefined && duration !== undefined ? start + duration : now());
      const startTime = start ?? (duration === undefined ? 0 : end - duration);
      return add({ name, entryType: 'measure', startTime, duration: end - startTime, detail });
    },
    clearMarks: (name?: string) => clear('mark', name),
    clearMeasures: (name?: string) => clear('measure', name),
  };
}

/** @param observeNetwork starts to publish the entries of connects and HTTP exchanges */
function observerClass(
  process: SimulatedProcess,
  observers: Set<(entry: Entry) => void>,
  observeNetwork: () => void,
): unknown {
  return class PerformanceObserver {
    static readonly supportedEntryTypes = [...ENTRY_TYPES];
    readonly #callback: (...args: unknown[]) => unknown;
    readonly #types = new Set<string | undefined>();
    readonly #pending: Entry[] = [];

    constructor(callback: unknown) {
      this.#callback = requireFunction(callback);
    }

    observe({ type, entryTypes = [] }: { type?: string; entryTypes?: string[] }): void {
      for (const one of [type, ...entryTypes]) this.#types.add(one);
      if (this.#types.has('http') || this.#types.has('net')) observeNetwork();
      observers.add(this.#receive);
    }

    disconnect(): void {
      this.#types.clear();
      this.#pending.length = 0;
      observers.delete(this.#receive);
    }

    takeRecords(): Entry[] {
      return this.#pending.splice(0);
    }

    readonly #receive = (entry: Entry): void => {
      if (!this.#types.has(entry.entryType) || this.#pending.push(entry) > 1) return;
      process.setImmediate(() => {
        const entries = this.takeRecords();
        const list = entryList(() => entries);
        if (entries.length > 0) this.#callback(list, this);
      });
    };
  };
}

/** Node's samples include the sampling interval, so an idle event loop shows a delay of one interval. */
function delayHistogram(resolutionMs: number): RecordableHistogram {
  const histogram = createHistogram();
  const clear = histogram.reset.bind(histogram);
  let isEnabled = false;
  const reset = (): void => {
    clear();
    if (isEnabled) histogram.record(resolutionMs * NS_PER_MS);
  };
  return Object.assign(histogram, {
    reset,
    enable: () => !isEnabled && ((isEnabled = true), reset(), true),
    disable: () => isEnabled && ((isEnabled = false), true),
    [Symbol.dispose]: () => void (isEnabled = false),
  });
}
