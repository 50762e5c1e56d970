import { bytesText, isBytes } from './bytes.js';

/** The most bytes of a byte array that are shown, unless it is the whole value. */
const BYTES_SHOWN = 8;

/**
 * Formats a value on one line, such as `{term: 4, log: [1, 2]}`. The output is truncated with `…` after about `limit`
 * characters.
 * @param wordBytes formats a byte array, of which about `shown` bytes fit
 */
export function formatPlain(value: unknown, limit = 80, wordBytes = formatBytes): string {
  const out: string[] = [];
  let left = limit;
  const put = (text: string): void => {
    out.push(text);
    left -= text.length;
  };
  const list = (open: string, close: string, items: Iterable<() => void>): void => {
    put(open);
    let first = true;
    for (const item of items) {
      if (left <= 0) {
        put(first ? '…' : ', …');
        break;
      }
      if (!first) put(', ');
      first = false;
      item();
    }
    put(close);
  };
  const write = (item: unknown, top: boolean): void => {
    if (typeof item === 'string')
      put(top || /^[\w.:/-]+$/.test(item) ? shorten(item, left) : JSON.stringify(shorten(item, left)));
    else if (typeof item === 'bigint') put(`${item}n`);
    else if (isBytes(item)) put(wordBytes(item, top ? Math.max(1, left >> 1) : BYTES_SHOWN));
    else if (typeof item !== 'object' || item === null) put(String(item));
    else if (Array.isArray(item))
      list(
        '[',
        ']',
        item.map((element) => () => write(element, false)),
      );
    else if (item instanceof Set)
      list(
        '{',
        '}',
        [...item].map((element) => () => write(element, false)),
      );
    else if (item instanceof Map) {
      list(
        '{',
        '}',
        [...item].map(([key, element]) => () => {
          put(`${String(key)} → `);
          write(element, false);
        }),
      );
    } else {
      list(
        '{',
        '}',
        Object.entries(item).map(([key, element]) => () => {
          put(`${key}: `);
          write(element, false);
        }),
      );
    }
  };
  write(value, true);
  return out.join('');
}

function formatBytes(bytes: Uint8Array, shown: number): string {
  if (bytes.length === 0) return '(0 bytes)';
  return bytes.length <= shown ? bytesText(bytes) : `${bytesText(bytes.subarray(0, shown))}… (${bytes.length} bytes)`;
}

/** Truncates a string to about `limit` characters, appending `…` if anything was removed. */
export function shorten(text: string, limit: number): string {
  return text.length > limit + 1 ? `${text.slice(0, Math.max(1, limit))}…` : text;
}

/** Formats an unexpected value for an error message. Unlike `formatPlain`, it always quotes a top-level string. */
export function formatValue(value: unknown, limit = 80): string {
  if (value === undefined) return 'missing';
  if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value}`;
  return typeof value === 'string' ? JSON.stringify(shorten(value, limit)) : formatPlain(value, limit);
}
