import { upgradedLink, upgradedSwitches } from '../../harness/stored/readers.js';

/**
 * The parsed URL fragment. It identifies a run (scenario, seed, settings, interventions) and a view of that run (time,
 * selection, visible window). Example: `#scenario=raft/leader-crash&seed=42&set.network.loss=0.1&at=2000000&node=n2`.
 */
export interface Address {
  /** The run's repro, as JSON text. */
  readonly repro: string;
  readonly view: AddressedView;
}

/**
 * The view parameters of a URL. Omitted fields take their defaults. Times are in microseconds, and events are
 * identified by ID.
 */
export interface AddressedView {
  /** `stage` or `inspect`. */
  readonly view?: string;
  readonly at?: number;
  /**
   * The event at the cursor. Needed only if several events happen at time `at` and the cursor is not on the last one.
   */
  readonly event?: number;
  readonly node?: string;
  /** The event that sent the selected message. */
  readonly message?: number;
  /** The visible window, in the unit given by `axis`: `time` or `steps`. */
  readonly from?: number;
  readonly to?: number;
  readonly axis?: string;
  /** The state view: `fields`, or the name of a diagram such as `ring`. */
  readonly state?: string;
  /**
   * A comma-separated list of enabled options: `heartbeats`, `cones`, `presentation` , and
   * a tab of Inspect, such as `history`.
   */
  readonly show?: string;
}

const VIEW_NUMBERS = ['at', 'event', 'message', 'from', 'to'] as const;
const VIEW_STRINGS = ['view', 'node', 'axis', 'state', 'show'] as const;
const SLIDE_PARAMETERS = ['embed', 'panel'] as const;
/** Parameters that affect the view but do not identify the run. */
const VIEW_PARAMETERS: ReadonlySet<string> = new Set([...VIEW_NUMBERS, ...VIEW_STRINGS, ...SLIDE_PARAMETERS]);

const REPRO = { format: 'splitbrain-repro', version: 1 };
const SETTING = 'set.';
/** Repro fields that are written as plain strings. All others are written as JSON. */
const STRING_FIELDS: ReadonlySet<string> = new Set(['scenario', 'seed', 'bug', 'others']);
/**
 * Repro fields that are not copied to the URL: metadata, results and `settings`. Each setting gets its own `set.NAME`
 * parameter instead.
 */
const OMITTED_FIELDS: ReadonlySet<string> = new Set(['format', 'version', 'property', 'digest', 'origin', 'settings']);

/**
 * Merges the query string into the URL fragment. If both contain a parameter, the fragment takes precedence. If neither
 * names a lesson, exercise or scenario, the returned fragment points to `own`, the lesson or exercise in the page.
 */
export function resolveFragment(
  search: string,
  hash: string,
  own: string | null,
  kind: 'lesson' | 'exercise' = 'lesson',
): string {
  const fields = new URLSearchParams(search);
  if (fields.size === 0 && (hash !== '' || own === null)) return hash;
  for (const [name, value] of new URLSearchParams(hash.slice(1))) fields.set(name, value);
  if (own !== null && !['lesson', 'exercise', 'scenario'].some((name) => fields.has(name))) fields.set(kind, own);
  return `#${fields.toString()}`;
}

/**
 * Parses a URL fragment. Returns null if it names no scenario.
 *
 * @throws SyntaxError if a field is not valid JSON.
 */
export function readAddress(hash: string): Address | null {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  if (!fields.has('scenario')) return null;
  const repro: Record<string, unknown> = { ...REPRO, seed: '1' };
  const settings: Record<string, string> = {};
  for (const [name, text] of fields) {
    if (VIEW_PARAMETERS.has(name)) continue;
    if (name.startsWith(SETTING)) settings[name.slice(SETTING.length)] = text;
    else repro[name] = STRING_FIELDS.has(name) ? text : (JSON.parse(text) as unknown);
  }
  if (Object.keys(settings).length > 0) repro['settings'] = settings;
  return { repro: JSON.stringify(upgradedLink(repro)), view: viewIn(fields) };
}

export function viewIn(fields: URLSearchParams): AddressedView {
  const numbers = VIEW_NUMBERS.map((name) => [name, Number(fields.get(name) ?? Number.NaN)] as const);
  const words = VIEW_STRINGS.flatMap((name) => (fields.has(name) ? [[name, fields.get(name)!] as const] : []));
  const view: AddressedView = Object.fromEntries<number | string>([
    ...numbers.filter(([, value]) => Number.isFinite(value)),
    ...words,
  ]);
  return view.show === undefined ? view : { ...view, show: upgradedSwitches(view.show) };
}

export function writeAddress({ repro, view }: Address): string {
  const parts = JSON.parse(repro) as Readonly<Record<string, unknown>>;
  const settings = Object.entries((parts['settings'] ?? {}) as Readonly<Record<string, string>>);
  const fields = [
    ...Object.entries(parts)
      .filter(([name]) => !OMITTED_FIELDS.has(name))
      .map(([name, value]) => [name, STRING_FIELDS.has(name) ? String(value) : JSON.stringify(value)]),
    ...settings.map(([name, value]) => [SETTING + name, value]),
    ...Object.entries(view).map(([name, value]) => [name, String(value)]),
  ];
  // Slashes and commas are legal in a fragment, and are more readable unescaped.
  const written = fields.map(([name, value]) =>
    `${name}=${encodeURIComponent(value!)}`.replace(/%2[FC]/g, decodeURIComponent),
  );
  return `#${written.join('&')}`;
}

/**
 * Parses a lesson link such as `#lesson=why-majorities&step=3`, where steps count from 1. Returns null if the fragment
 * names no lesson.
 */
export function readLessonAddress(hash: string): { readonly lesson: string; readonly index: number } | null {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  const lesson = fields.get('lesson');
  return lesson === null ? null : { lesson, index: Math.max(1, Math.floor(Number(fields.get('step'))) || 1) - 1 };
}

export function lessonAddress(lesson: string, index: number): string {
  return `#lesson=${encodeURIComponent(lesson)}&step=${index + 1}`;
}

/**
 * Returns the URL parameters for embedding in slides: `embed=1` hides everything except the panels, and `panel=cluster`
 * shows a single panel.
 */
export function slideParameters(hash: string): { readonly embed?: string; readonly panel?: string } {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  return Object.fromEntries(SLIDE_PARAMETERS.flatMap((name) => (fields.has(name) ? [[name, fields.get(name)!]] : [])));
}
