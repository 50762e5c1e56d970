/**
 * The part of the page's address after `#`. It says which run is shown, and how: scenario, seed, settings, what was done by hand, the
 * instant, the selection, the view. Example: `#scenario=raft/leader-crash&seed=42&set.network.loss=0.1&at=2000000&node=n2`.
 */
export interface Address {
  /** The text of the run's repro. */
  readonly repro: string;
  readonly view: AddressedView;
}

/** The page takes its default for a field that is left out. Times are microseconds, events their numbers. */
export interface AddressedView {
  readonly at?: number;
  /** Where several events happen at that instant, and the page stands before the last of them. */
  readonly event?: number;
  readonly node?: string;
  /** The event that sent the selected message. */
  readonly message?: number;
  /** The window of the diagrams, in the unit of their `axis`: `time` or `steps`. */
  readonly from?: number;
  readonly to?: number;
  readonly axis?: string;
  /** How states are shown: `fields`, or the name of a picture. */
  readonly state?: string;
  /** The switches that are on, separated by commas: `heartbeats`, `cones`, `theatre`. */
  readonly show?: string;
}

const VIEW_NUMBERS = ['at', 'event', 'message', 'from', 'to'] as const;
const VIEW_WORDS = ['node', 'axis', 'state', 'show'] as const;
const SLIDE_PARTS = ['embed', 'panel'] as const;
/** They say how a run is shown, and not which one it is. */
const NOT_OF_RUN: ReadonlySet<string> = new Set([...VIEW_NUMBERS, ...VIEW_WORDS, ...SLIDE_PARTS]);

const REPRO = { format: 'splitbrain-repro', version: 1 };
const SETTING = 'set.';
/** Fields of a repro that are texts; all others are written as JSON. */
const TEXTS: ReadonlySet<string> = new Set(['scenario', 'seed', 'bug', 'others']);
/** They say what came of a run, and not which one it is. */
const RESULTS: ReadonlySet<string> = new Set(['format', 'version', 'property', 'digest', 'online', 'settings']);

/** What stands after `?` is as good as after `#`, which says more where both name a thing. A page with a lesson of its own opens that. */
export function askedFor(search: string, hash: string, own: string | null): string {
  const fields = new URLSearchParams(search);
  if (fields.size === 0 && (hash !== '' || own === null)) return hash;
  for (const [name, value] of new URLSearchParams(hash.slice(1))) fields.set(name, value);
  if (own !== null && !['lesson', 'exercise', 'scenario'].some((name) => fields.has(name))) fields.set('lesson', own);
  return `#${fields.toString()}`;
}

/** Null for an address that names no run. @throws SyntaxError for a field that is no JSON */
export function readAddress(hash: string): Address | null {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  if (!fields.has('scenario')) return null;
  const repro: Record<string, unknown> = { ...REPRO, seed: '1' };
  const settings: Record<string, string> = {};
  for (const [name, text] of fields) {
    if (NOT_OF_RUN.has(name)) continue;
    if (name.startsWith(SETTING)) settings[name.slice(SETTING.length)] = text;
    else repro[name] = TEXTS.has(name) ? text : (JSON.parse(text) as unknown);
  }
  if (Object.keys(settings).length > 0) repro['settings'] = settings;
  return { repro: JSON.stringify(repro), view: viewIn(fields) };
}

function viewIn(fields: URLSearchParams): AddressedView {
  const numbers = VIEW_NUMBERS.map((name) => [name, Number(fields.get(name) ?? Number.NaN)] as const);
  const words = VIEW_WORDS.flatMap((name) => (fields.has(name) ? [[name, fields.get(name)!] as const] : []));
  return Object.fromEntries<number | string>([...numbers.filter(([, value]) => Number.isFinite(value)), ...words]);
}

export function writeAddress({ repro, view }: Address): string {
  const parts = JSON.parse(repro) as Readonly<Record<string, unknown>>;
  const settings = Object.entries((parts['settings'] ?? {}) as Readonly<Record<string, string>>);
  const fields = [
    ...Object.entries(parts)
      .filter(([name]) => !RESULTS.has(name))
      .map(([name, value]) => [name, TEXTS.has(name) ? String(value) : JSON.stringify(value)]),
    ...settings.map(([name, value]) => [SETTING + name, value]),
    ...Object.entries(view).map(([name, value]) => [name, String(value)]),
  ];
  // Slashes and commas may stand in this part of an address, and are easier to read as they are.
  const written = fields.map(([name, value]) =>
    `${name}=${encodeURIComponent(value!)}`.replace(/%2[FC]/g, decodeURIComponent),
  );
  return `#${written.join('&')}`;
}

/** A step of a lesson, from 1 in the address: `#lesson=why-majorities&step=3`. Null where it names none. */
export function readLessonAddress(hash: string): { readonly lesson: string; readonly index: number } | null {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  const lesson = fields.get('lesson');
  return lesson === null ? null : { lesson, index: Math.max(1, Number(fields.get('step')) || 1) - 1 };
}

export function lessonAddress(lesson: string, index: number): string {
  return `#lesson=${encodeURIComponent(lesson)}&step=${index + 1}`;
}

/** For slides: `embed=1` leaves out what is around the panels, and `panel=cluster` all but one of them. */
export function slideParts(hash: string): { readonly embed?: string; readonly panel?: string } {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  return Object.fromEntries(SLIDE_PARTS.flatMap((name) => (fields.has(name) ? [[name, fields.get(name)!]] : [])));
}
