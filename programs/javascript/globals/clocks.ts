import { types } from 'node:util';
import { running, type SimulatedProcess } from '../process/simulated-process.js';
import { patchClass, patchFunction, patchGetter, patchValue, type Patch } from './patch.js';
import { performanceModule, performanceNow } from './performance.js';
import { startTimer } from './scheduling.js';

// The local time zone of a program is UTC. Setting `TZ` would not do: it has no effect in a worker thread.

const FIELDS = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const ISO_DATE = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$/;
const ISO_LOCAL_TIME = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}T[\d:.]+$/i;
/** The name of a zone that V8 knows, or an offset after the time. */
const ZONE = /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:\d[\d.]*\s*([AP]M\s*)?[+-]\d/i;

/** Returns V8's own `Date`, even if fake timers or the check for ambient calls have replaced the global. */
function intrinsicDate(): DateConstructor {
  return structuredClone(new Date(0)).constructor as DateConstructor;
}

export function clockPatches(): Patch[] {
  const { prototype } = simulatedDate();
  const performanceGlobals = ['performance', 'PerformanceObserver'] as const;
  return [
    patchGetter(globalThis, 'Date', simulatedDate),
    patchValue(prototype, 'constructor', simulatedDate),
    ...localTimePatches(prototype),
    ...performanceGlobals.map((name) =>
      patchGetter(globalThis, name, (process) => process.local(performanceModule)[name]),
    ),
    patchGetter(Event.prototype, 'timeStamp', performanceNow),
    patchFunction(AbortSignal, 'timeout', ({ process, original }, ms: number) =>
      Number.isInteger(ms) && ms >= 0 ? timeoutSignal(process, ms) : original(ms),
    ),
    patchClass(globalThis, 'File', (process, [parts, name, options]) => [
      parts,
      name,
      { lastModified: process.wallMs(), ...(options as object) },
    ]),
    ...temporalPatches(),
  ];
}

let simulated: DateConstructor | undefined;

/** The value of `Date` in every program. It has the real prototype, so `instanceof` holds for every date. */
export function simulatedDate(): DateConstructor {
  return (simulated ??= createDate(intrinsicDate()));
}

function createDate(RealDate: DateConstructor): DateConstructor {
  const parse = (given: unknown): number => {
    const text = String(given);
    const time = RealDate.parse(text);
    const withoutComments = text.replace(/\(.*/s, '');
    if (Number.isNaN(time) || ISO_DATE.test(text) || ZONE.test(withoutComments)) return time;
    return RealDate.parse(ISO_LOCAL_TIME.test(text) ? `${text}Z` : `${withoutComments} UTC`);
  };
  const timeOf = (process: SimulatedProcess, args: unknown[]): unknown => {
    if (args.length !== 1) return args.length === 0 ? process.wallMs() : RealDate.UTC(...(args as [number]));
    const [given] = args;
    const value: unknown = typeof given === 'object' && !types.isDate(given) ? given?.valueOf() : given;
    const isText = typeof value === 'string' || (typeof value === 'object' && !types.isDate(value));
    return isText ? parse(value) : given;
  };
  function Simulated(...args: unknown[]): unknown {
    const { process } = running;
    if (new.target === undefined) return process === null ? RealDate() : new RealDate(process.wallMs()).toString();
    const kind: unknown = new.target;
    const values = process === null ? args : [timeOf(process, args)];
    return Reflect.construct(RealDate, values, kind === Simulated ? RealDate : new.target);
  }
  const method = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });
  return Object.defineProperties(Simulated, {
    name: { value: 'Date' },
    length: { value: RealDate.length },
    prototype: { value: RealDate.prototype },
    now: method(() => running.process?.wallMs() ?? RealDate.now()),
    parse: method(parse),
    UTC: method(RealDate.UTC),
  }) as unknown as DateConstructor;
}

function localTimePatches(prototype: Date): Patch[] {
  const inUtc = (local: string): Patch => {
    const method = Reflect.get(prototype, local.replace(/^.et/, '$&UTC')) as (...args: unknown[]) => number;
    return patchFunction(prototype, local, ({ self }, ...args) => method.apply(self, args));
  };
  const text = (name: string, format: (date: string, time: string) => string): Patch =>
    patchFunction<Date>(prototype, name, ({ self }) => {
      const [weekday, day, month, year, time] = prototype.toUTCString.call(self).split(/,? /);
      if (time === undefined) return 'Invalid Date';
      return format(`${weekday} ${month} ${day} ${year}`, `${time} GMT+0000 (Coordinated Universal Time)`);
    });
  return [
    ...['getDay', ...FIELDS.flatMap((field) => [`get${field}`, `set${field}`])].map(inUtc),
    patchFunction<Date>(prototype, 'getTimezoneOffset', ({ self }) => (Number.isNaN(self.getTime()) ? NaN : 0)),
    patchFunction<Date>(prototype, 'getYear', ({ self }) => self.getUTCFullYear() - 1900),
    patchFunction<Date, [number]>(prototype, 'setYear', ({ self }, year) =>
      self.setUTCFullYear(year >= 0 && year < 100 ? 1900 + year : year),
    ),
    text('toString', (date, time) => `${date} ${time}`),
    text('toDateString', (date) => date),
    text('toTimeString', (_, time) => time),
  ];
}

/** Node's version holds the signal weakly, so garbage collection could decide whether it fires. */
function timeoutSignal(process: SimulatedProcess, ms: number): AbortSignal {
  const controller = new AbortController();
  const abort = (): void =>
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  startTimer(process, 'setTimeout', abort, ms).unref();
  return controller.signal;
}

interface TemporalInstant {
  toZonedDateTimeISO(zone: unknown): Record<string, () => unknown>;
}

interface TemporalObject {
  readonly Now: object;
  readonly Instant: {
    fromEpochMilliseconds(ms: number): TemporalInstant;
    fromEpochNanoseconds(ns: bigint): TemporalInstant;
  };
}

/** The real `Temporal`, whose clock is patched. Node can be built without it. */
export const temporal = Reflect.get(globalThis, 'Temporal') as TemporalObject | undefined;

function temporalPatches(): Patch[] {
  if (temporal === undefined) return [];
  const instant = (process: SimulatedProcess): TemporalInstant =>
    temporal.Instant.fromEpochMilliseconds(process.wallMs());
  const zoned = (process: SimulatedProcess, zone: unknown) => instant(process).toZonedDateTimeISO(zone ?? 'UTC');
  return [
    patchFunction(temporal.Now, 'instant', ({ process }) => instant(process)),
    patchFunction(temporal.Now, 'zonedDateTimeISO', ({ process }, zone) => zoned(process, zone)),
    ...['DateTime', 'Date', 'Time'].map((kind) =>
      patchFunction(temporal.Now, `plain${kind}ISO`, ({ process }, zone) => zoned(process, zone)[`toPlain${kind}`]!()),
    ),
    patchValue(temporal.Now, 'timeZoneId', (real) => () => (running.process ? 'UTC' : (real as () => string)())),
  ];
}
