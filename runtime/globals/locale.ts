import { running } from '../process/simulated-process.js';
import { patchFunction, patchValue, type Patch } from './patch.js';

const LOCALE = 'en-US';
const SERVICES =
  'Collator DateTimeFormat DisplayNames DurationFormat ListFormat NumberFormat PluralRules RelativeTimeFormat Segmenter';

type Service = new (...args: unknown[]) => object;

/** Adds the default locale, which `Intl` also uses if it supports none of the requested ones. */
function withDefault(locales: unknown): unknown {
  // V8 caches the formatter for a single string.
  if (locales === undefined || locales === LOCALE) return LOCALE;
  return [...Intl.getCanonicalLocales(locales as string), LOCALE];
}

function inUtc(options: unknown): object {
  const given = options as Intl.DateTimeFormatOptions | undefined;
  return given?.timeZone === undefined ? { ...given, timeZone: 'UTC' } : given;
}

/** Makes `en-US` the default locale and UTC the default time zone, and gives `Intl` the simulated time. */
export function localePatches(): Patch[] {
  const method = (owner: object, name: string, adjust = (options: unknown) => options): Patch =>
    patchFunction(owner, name, ({ self, original }, locales, options) =>
      original.call(self, withDefault(locales), adjust(options)),
    );
  const services = SERVICES.split(' ').filter((name) => name in Intl);
  return [
    ...['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'].map((name) =>
      method(Date.prototype, name, inUtc),
    ),
    ...[Number.prototype, BigInt.prototype].map((owner) => method(owner, 'toLocaleString')),
    ...['toLocaleLowerCase', 'toLocaleUpperCase'].map((name) => method(String.prototype, name)),
    patchFunction(String.prototype, 'localeCompare', ({ self, original }, other, locales, options) =>
      original.call(self, other, withDefault(locales), options),
    ),
    ...services.map((name) => patchValue(Intl, name, (real) => simulatedService(real as Service, name))),
  ];
}

function simulatedService(real: Service, name: string): Service {
  const isDateFormat = name === 'DateTimeFormat';
  const create = (make: (args: unknown[]) => object, args: unknown[]): object => {
    if (running.process === null) return make(args);
    const made = make([withDefault(args[0]), isDateFormat ? inUtc(args[1]) : args[1]]);
    return isDateFormat ? withSimulatedNow(made as Intl.DateTimeFormat) : made;
  };
  return new Proxy(real, {
    construct: (_, args, subclass) => create((given) => Reflect.construct(real, given, subclass) as object, args),
    apply: (_, __, args) => create((given) => Reflect.apply(real, undefined, given) as object, args),
  });
}

/** Without an argument, these two methods format the current time. */
function withSimulatedNow(formatter: Intl.DateTimeFormat): Intl.DateTimeFormat {
  for (const name of ['format', 'formatToParts'] as const) {
    const real: (date: number | Date) => unknown = formatter[name];
    const value = (date: number | Date = Date.now()): unknown => real.call(formatter, date);
    Object.defineProperty(formatter, name, { value, writable: true, configurable: true });
  }
  return formatter;
}
