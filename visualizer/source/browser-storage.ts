/** `sessionStorage` lasts as long as the tab. `localStorage` is shared by all tabs with the same host and port. */
type StorageName = 'sessionStorage' | 'localStorage';

/** The values that the browser has refused to store, because its storage is blocked or full. */
const unstored = new Map<string, string>();

/** Returns the string that is stored under a key, or null. */
export function readStored(storage: StorageName, key: string): string | null {
  try {
    return unstored.get(key) ?? window[storage].getItem(key);
  } catch {
    return null;
  }
}

/** Stores a string. Returns false if it is only in memory, and will not survive a reload. */
export function writeStored(storage: StorageName, key: string, text: string): boolean {
  try {
    window[storage].setItem(key, text);
    unstored.delete(key);
    return true;
  } catch {
    unstored.set(key, text);
    return false;
  }
}

/** Makes the browser ask before it leaves the page. This is the last resort for work that cannot be stored. */
export function confirmLeaving(): void {
  onbeforeunload = (event) => event.preventDefault();
}
