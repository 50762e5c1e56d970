import { Buffer } from 'node:buffer';
import type { AMBIENT_SOURCES, AmbientName } from '../../../base/ambient-sources.js';
import type { Call } from './interceptor.js';

/** A calm clock is in the past and barely moves. A wild one is in the future and leaps, and its draws are often extreme. */
export type Pace = 'calm' | 'wild';

type ReadingName = {
  [Name in AmbientName]: (typeof AMBIENT_SOURCES)[Name] extends 'timer' ? never : Name;
}[AmbientName];
type Fake = (readings: FakeReadings, call: Call) => unknown;

interface ZonedDateTime {
  toPlainDateTime(): unknown;
  toPlainDate(): unknown;
  toPlainTime(): unknown;
}

/** The library of types that this project compiles with has no Temporal. */
declare const Temporal: {
  readonly Instant: { fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): ZonedDateTime } };
};

const START_MS = { calm: Date.UTC(2001, 1, 3, 4, 5, 6), wild: Date.UTC(2101, 10, 12, 13, 14, 15) };
const YEAR_MS = 365 * 24 * 3_600_000;
/** Code may take the logarithm of a draw, so it is never 0. */
const EXTREME = 2 ** -40;

/** The results of the real clocks and of randomness in a repeated run. They are the same in each repetition. */
export class FakeReadings {
  private clockReadings = 0;
  private state: number;

  constructor(private readonly pace: Pace) {
    this.state = pace === 'calm' ? 1 : 2;
  }

  answer(name: AmbientName, call: Call): unknown {
    return FAKES[name as ReadingName](this, call);
  }

  /** The leaps shrink, so that a million readings stay in the range of `Date`. */
  uptimeMs(): number {
    const count = ++this.clockReadings;
    return this.pace === 'calm' ? count : Math.round(YEAR_MS * Math.sqrt(count + 0.1));
  }

  epochMs(): number {
    return START_MS[this.pace] + this.uptimeMs();
  }

  /** Half of the wild draws are uniform, so that a loop which waits for a new value ends. */
  unit(): number {
    const uniform = this.uniform();
    if (this.pace === 'calm' || this.uniform() < 0.5) return uniform;
    return uniform < 0.5 ? EXTREME : 1 - EXTREME;
  }

  /** Overwrites random bytes. */
  refilled<Bytes>(bytes: Bytes): Bytes {
    const view = ArrayBuffer.isView(bytes)
      ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)
      : new Uint8Array(bytes as ArrayBuffer);
    for (let i = 0; i < view.length; i++) view[i] = 256 * this.uniform();
    return bytes;
  }

  /** A linear congruential generator, with the constants of Numerical Recipes. */
  private uniform(): number {
    this.state = (Math.imul(this.state, 1_664_525) + 1_013_904_223) >>> 0;
    return (this.state + 0.5) / 2 ** 32;
  }
}

function zoned(readings: FakeReadings, { given: [zone = 'UTC'] }: Call): ZonedDateTime {
  return Temporal.Instant.fromEpochMilliseconds(readings.epochMs()).toZonedDateTimeISO(zone);
}

function uuid(readings: FakeReadings, version: number): string {
  const digits = readings.refilled(Buffer.alloc(15)).toString('hex');
  return digits.replace(/(.{8})(.{4})(.{3})(.{3})/, `$1-$2-${version}$3-8$4-`);
}

/** The callback of an asynchronous call runs after the run has ended. */
const unlessAsynchronous =
  (fake: Fake): Fake =>
  (readings, call) =>
    typeof call.given.at(-1) === 'function' ? undefined : fake(readings, call);

const FAKES: Readonly<Record<ReadingName, Fake>> = {
  'Date.now': (readings) => readings.epochMs(),
  Date: (readings, call) =>
    call.isConstruction ? call.proceed([readings.epochMs()]) : new Date(readings.epochMs()).toString(),
  'Temporal.Now.instant': (readings) => Temporal.Instant.fromEpochMilliseconds(readings.epochMs()),
  'Temporal.Now.zonedDateTimeISO': zoned,
  'Temporal.Now.plainDateTimeISO': (readings, call) => zoned(readings, call).toPlainDateTime(),
  'Temporal.Now.plainDateISO': (readings, call) => zoned(readings, call).toPlainDate(),
  'Temporal.Now.plainTimeISO': (readings, call) => zoned(readings, call).toPlainTime(),
  'performance.now': (readings) => readings.uptimeMs(),
  'process.hrtime.bigint': (readings) => BigInt(readings.uptimeMs()) * 1_000_000n,
  'process.hrtime'(readings, { given }) {
    const [[seconds, nanoseconds] = [0, 0]] = given as [[number, number]?];
    const elapsedMs = readings.uptimeMs() - 1_000 * seconds - Math.round(nanoseconds / 1e6);
    return [Math.floor(elapsedMs / 1_000), (elapsedMs % 1_000) * 1e6];
  },
  'process.uptime': (readings) => readings.uptimeMs() / 1_000,
  'node:os.uptime': (readings) => readings.uptimeMs() / 1_000,
  'Math.random': (readings) => readings.unit(),
  'crypto.getRandomValues': (readings, call) => readings.refilled(call.proceed()),
  'crypto.randomUUID': (readings) => uuid(readings, 4),
  'node:crypto.randomBytes': unlessAsynchronous((readings, call) => readings.refilled(call.proceed())),
  'node:crypto.randomFill': () => undefined,
  'node:crypto.randomFillSync': (readings, call) => readings.refilled(call.proceed()),
  'node:crypto.randomInt': unlessAsynchronous((readings, { given }) => {
    const [min, max] = (given.length === 1 ? [0, ...given] : given) as [number, number];
    return min + Math.floor(readings.unit() * (max - min));
  }),
  'node:crypto.randomUUID': (readings) => uuid(readings, 4),
  'node:crypto.randomUUIDv7': (readings) => uuid(readings, 7),
};
