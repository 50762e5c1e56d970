/*
 * The page's rule is that a reload, Back, a restart of the server or an error never loses the user's work. Each entry of
 * the browser's history is a visit. The entry holds only the visit's ID, because browsers limit how often it may change.
 * The work is in `sessionStorage` under that ID, and is written as soon as it changes.
 */
import { signal, type Signal } from '@preact/signals';
import { confirmLeaving, readStored, writeStored } from './browser-storage.js';

/** An entry of the browser's history, with the work that the user has done there. Values are stored as JSON. */
export class Visit {
  /** The URL fragment that the entry had when the page last read or wrote it. */
  hash = location.hash;
  /** Called before another visit begins, and before the page is unloaded. */
  onLeave: (() => void) | null = null;

  constructor(readonly id: string) {}

  get isCurrent(): boolean {
    return this === current && this.id === idOfEntry();
  }

  /** Returns a kept value, or null. */
  read<T>(name: string): T | null {
    return JSON.parse(readStored('sessionStorage', this.keyOf(name)) ?? 'null') as T | null;
  }

  /** Stores a value whose loss would be harmless, such as the playback position. Returns false if that fails. */
  note(name: string, value: unknown): boolean {
    return writeStored('sessionStorage', this.keyOf(name), JSON.stringify(value));
  }

  /** Stores something that the user has typed or built. */
  keep(name: string, value: unknown): void {
    if (!this.note(name, value)) confirmLeaving();
  }

  /** Returns a signal that starts with the kept value, if there is one, and keeps each new value. */
  signal<T>(name: string, initial: T): Signal<T> {
    const first = this.read<T>(name) ?? initial;
    const kept = signal(first);
    let isChanged = false;
    kept.subscribe((value) => {
      isChanged ||= value !== first;
      if (isChanged) this.keep(name, value);
    });
    return kept;
  }

  /** Changes the entry's URL. A view stays until the next one has loaded, and must not overwrite that one's link. */
  replaceAddress(hash: string): void {
    if (!this.isCurrent) return;
    history.replaceState({ visit: this.id }, '', hash);
    this.hash = location.hash;
  }

  private keyOf(name: string): string {
    return `splitbrain visit ${this.id} ${name}`;
  }
}

/** The key of the ID and the URL of the visit that was shown when the page was last unloaded. */
const UNLOADED_KEY = 'splitbrain unloaded visit';

let current: Visit | undefined;

const idOfEntry = (): string | undefined => (history.state as { readonly visit?: string } | null)?.visit;
const newId = (): string => crypto.getRandomValues(new Uint32Array(2)).join('-');

function enter(id = newId()): Visit {
  current?.onLeave?.();
  history.replaceState({ visit: id }, '');
  return (current = new Visit(id));
}

export function currentVisit(): Visit {
  return current ?? enter(idOfEntry() ?? idOfUnloadedVisit());
}

/** A reload that ends at the browser's error page, as it does while the server restarts, removes the ID from the entry. */
function idOfUnloadedVisit(): string | undefined {
  const [id, address] = JSON.parse(readStored('sessionStorage', UNLOADED_KEY) ?? '[]') as readonly string[];
  return address === location.href ? id : undefined;
}

/** Adds an entry to the browser's history, so that Back returns to the present one. The caller shows its content. */
export function beginVisit(hash: string): Visit {
  history.pushState(null, '', hash);
  return enter();
}

/** Opens a link in a new visit. Assigning to `location.hash` would do nothing if the link is the same. */
export function openLink(hash: string): void {
  history.pushState({ visit: newId() }, '', hash);
  dispatchEvent(new PopStateEvent('popstate'));
}

/** Calls `open` whenever a link, Back or Forward leads to another visit. */
export function onVisit(open: (visit: Visit) => void): void {
  addEventListener('pagehide', () => {
    const { id, onLeave } = currentVisit();
    onLeave?.();
    writeStored('sessionStorage', UNLOADED_KEY, JSON.stringify([id, location.href]));
  });
  addEventListener('popstate', () => {
    const left = currentVisit();
    // A link to the present address replaces the entry, and with it the ID.
    const id = idOfEntry() ?? (location.hash === left.hash ? left.id : undefined);
    if (id === left.id) history.replaceState({ visit: id }, '');
    else open(enter(id));
  });
}
