/* Dropped files are too large for `sessionStorage`, so a visit keeps its file in IndexedDB. */

const STORE = 'files';
/** The browser keeps the latest files only. The user still has the others. */
const FILES_MAX = 20;

function resultOf<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error!);
  });
}

/** Runs one transaction, and resolves when it has been committed. */
async function withStore<T>(use: (store: IDBObjectStore) => Promise<T>): Promise<T> {
  const opening = indexedDB.open('splitbrain');
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE, { autoIncrement: true });
  const database = await resultOf(opening);
  const transaction = database.transaction(STORE, 'readwrite');
  database.close();
  const committed = new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error!);
  });
  const [result] = await Promise.all([use(transaction.objectStore(STORE)), committed]);
  return result;
}

/** Stores a copy of a file's content. Returns its key, or null if the browser refuses. */
export async function storeFile(file: Blob): Promise<number | null> {
  try {
    // A `File` refers to the disk, where it may change.
    const bytes = await file.arrayBuffer();
    return await withStore(async (store) => {
      const key = (await resultOf(store.add(new Blob([bytes])))) as number;
      store.delete(IDBKeyRange.upperBound(key - FILES_MAX));
      return key;
    });
  } catch {
    return null;
  }
}

/** Returns undefined if the browser no longer has the file. */
export function storedFile(key: number): Promise<Blob | undefined> {
  return withStore((store) => resultOf(store.get(key) as IDBRequest<Blob | undefined>)).catch(() => undefined);
}
