import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import type { RecordedEntry, RecordedTraffic } from '../client/har.js';
import { BODY_BYTES_MAX, unsealed, type RawExchange, type RecorderSettings } from './recorder-files.js';

const EXCHANGES_MAX = 10_000;
const DECOMPRESSORS = new Map([
  ['gzip', unzipSync],
  ['deflate', unzipSync],
  ['br', brotliDecompressSync],
]);

/** Reads the recorder's files. Test files run in parallel, so the exchanges of each thread stay together. */
export function readTraffic({ folder, key }: RecorderSettings): Omit<RecordedTraffic, 'prefixes'> {
  const byStart = (a: RawExchange, b: RawExchange): number => Number(BigInt(a.startNs) - BigInt(b.startNs));
  const threads = readdirSync(folder)
    .filter((name) => name.endsWith('.log'))
    // The last line is empty, or incomplete if the process was killed.
    .map((name) => readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1))
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => JSON.parse(unsealed(line, key)) as RawExchange).sort(byStart));
  const all = threads.sort((a, b) => byStart(a[0]!, b[0]!)).flat();
  const entries = all.slice(0, EXCHANGES_MAX).map(entryOf);
  const incomplete = entries.filter(({ request, response }) => !request.postData || !response.content).length;
  const notes = [];
  if (all.length > EXCHANGES_MAX) notes.push(`Only the first ${EXCHANGES_MAX} of ${all.length} requests are used.`);
  if (incomplete > 0)
    notes.push(`Bodies over 1 MiB or with an unknown compression are left out. Requests affected: ${incomplete}.`);
  return { entries, notes };
}

/** Supertest opens a new port for each request, so all entries get one host. */
function entryOf({ method, url, headers, body, status, replyHead, replyBody }: RawExchange): RecordedEntry {
  const replyHeaders = (replyHead ?? '').split('\r\n').flatMap((line) => {
    const colon = line.indexOf(': ');
    return colon < 0 ? [] : { name: line.slice(0, colon).toLowerCase(), value: line.slice(colon + 2) };
  });
  const replyHeader = (name: string): string => replyHeaders.find((one) => one.name === name)?.value ?? '';
  const text = decoded(body, headers['content-encoding']);
  const replyText = decoded(replyBody, replyHeader('content-encoding'));
  return {
    // Tests may fake the clock. The dates in requests need only the day.
    startedDateTime: new Date().toISOString(),
    request: {
      method,
      url: `http://localhost${url.startsWith('/') ? url : '/'}`,
      headers: Object.entries(headers).map(([name, value]) => ({ name, value: String(value) })),
      ...(text !== undefined && { postData: { mimeType: '', text } }),
    },
    response: {
      status,
      headers: replyHeaders,
      ...(replyText !== undefined && { content: { mimeType: replyHeader('content-type'), text: replyText } }),
    },
  };
}

function decoded(base64: string | undefined, encoding = ''): string | undefined {
  if (base64 === undefined) return undefined;
  const bytes = Buffer.from(base64, 'base64');
  if (bytes.length === 0 || encoding === '' || encoding === 'identity') return bytes.toString();
  try {
    return DECOMPRESSORS.get(encoding)?.(bytes, { maxOutputLength: BODY_BYTES_MAX }).toString();
  } catch {
    // Tests send invalid bodies on purpose.
    return undefined;
  }
}
