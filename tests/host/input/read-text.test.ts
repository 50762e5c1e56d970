import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readText } from '../../../host/input/files/files.js';
import { linesOf, TextPieces } from '../../../host/input/files/text-pieces.js';
import { TextReader } from '../../../host/input/files/text-reader.js';
import { UsageError } from '../../../engine/index.js';
import { Workplace } from '../cli/workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

function read(bytes: string | Uint8Array): string {
  try {
    return readText(place.path(place.write('f', bytes)));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return error.message.replaceAll(`${place.folder}/`, '');
  }
}

const bytes = (...parts: (string | number)[]): Uint8Array =>
  Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : Buffer.from([part]))));

describe('a text file', () => {
  it('in UTF-8 is read, including a literal replacement character', () =>
    expect(read('naïve 🙈 \ufffd\n')).toBe('naïve 🙈 \ufffd\n'));
  it.each([
    ['an invalid byte', bytes('ab\n\ufffdc', 0xff, 'd'), 'f:2:3: the byte 0xff is not valid UTF-8'],
    ['half a character at the end', bytes('ab', 0xc3), 'f:1:3: the byte 0xc3 is not valid UTF-8'],
    ['Latin-1', bytes('na', 0xef, 've'), 'f:1:3: the byte 0xef is not valid UTF-8'],
    [
      'half a character of UTF-16',
      bytes(0xff, 0xfe, 'abc'),
      'f starts with a UTF-16 byte-order mark, but is not valid UTF-16',
    ],
  ])('with %s is rejected with a position', (_, given, message) => expect(read(given)).toBe(message));
  const utf16 = Buffer.from('\ufeffnaïve 🙈\n', 'utf16le');
  it.each([
    ['PowerShell', utf16],
    ['big-endian machines', Buffer.from(utf16).swap16()],
  ])('in UTF-16 is read as %s write it, whole and in chunks', (_, content) => {
    expect(read(content)).toBe('\ufeffnaïve 🙈\n');
    for (const size of [1, 3, 4, 1_000])
      expect([...new TextPieces(place.path('f'), size)].join('')).toBe('\ufeffnaïve 🙈\n');
  });
  it('cannot be a folder', () => expect(() => readText(place.folder)).toThrow(/cannot read .*: it is a folder/));
});

describe('a gzip file', () => {
  const text = 'naïve 🙈\n'.repeat(200_000);
  const packed = gzipSync(text);
  const pieces = (name: string, content: Uint8Array): string => {
    place.write(name, content);
    return [...new TextPieces(place.path(name))].join('');
  };
  it('is decompressed, whatever its name', () => {
    expect(pieces('h.jsonl.gz', packed)).toBe(text);
    expect(pieces('h.jsonl', packed)).toBe(text);
    expect(read(packed)).toBe(text);
    expect(pieces('utf16.gz', gzipSync(Buffer.from('\ufeffnaïve', 'utf16le')))).toBe('\ufeffnaïve');
  });
  it('may consist of several members, wherever its chunks end', () => {
    const file = place.path(place.write('f', Buffer.concat([gzipSync('first, '), gzipSync('second')])));
    for (const size of [1, gzipSync('first, ').length, 1_000])
      expect([...new TextPieces(file, size)].join('')).toBe('first, second');
  });
  it.each([
    ['with a wrong checksum', Buffer.from(packed).fill(0, packed.length - 8, packed.length - 4), /f is corrupt/],
    ['that is truncated', packed.subarray(0, 1_000), /f is truncated: the gzip data ends too early/],
    ['damaged', bytes(0x1f, 0x8b, 'no gzip at all'), /f is corrupt: it is not valid gzip data/],
    ['that is really a zip file', bytes('PK\u0003\u0004 and more'), /f is compressed with zip/],
    ['with invalid text', gzipSync(bytes('a', 0xff)), /f:1:2: the byte 0xff is not valid UTF-8/],
  ])('%s is rejected with a specific message', (_, content, message) =>
    expect(() => pieces('f', content)).toThrow(message),
  );
  it('is subject to the size limit after decompression', () => {
    const readUpTo = (bytesMax: number): string => [...new TextReader('f', bytesMax).read(packed, true)].join('');
    expect(readUpTo(Buffer.byteLength(text))).toBe(text);
    expect(() => readUpTo(Buffer.byteLength(text) - 1)).toThrow(
      /f is too large: it expands to more than the limit of \d+ bytes/,
    );
  });
  it('is read from standard input, too', async () => {
    const read = (type: string): string => `{"process":0,"type":"${type}","f":"read","value":null}\n`;
    const history = gzipSync(read('invoke') + read('ok'));
    const { status, stdout } = await place.run(['check', '-', '--model', 'register'], { input: history });
    expect([status, stdout]).toEqual([0, expect.stringContaining('linearizable')]);
  });
});

it('file extensions are case-insensitive', async () => {
  const clients = 'clients: { count: 1, operations: [{ request: read }] }';
  place.write('MINE.YAML', `name: mine\nsummary: Short.\nprotocol: quorum\nnodes: 3\nuntil: 1s\n${clients}\n`);
  expect((await place.run(['run', 'MINE.YAML', '--history', 'H.EDN'])).status).toBe(0);
  expect(readText(place.path('H.EDN'))).toMatch(/^\{:index 0,/);
});

describe('a file that is read in chunks', () => {
  const whole = 'naïve 🙈 \ufffd\nsecond €\r\n\nlast';
  const pieces = (content: string | Uint8Array, size: number): string[] => [
    ...new TextPieces(place.path(place.write('f', content)), size),
  ];
  it.each([4, 5, 7, 1_000])('of %i bytes gives the same text, without splitting a character', (size) => {
    const found = pieces(whole, size);
    expect(found.join('')).toBe(whole);
    expect(found.every((piece) => Buffer.from(piece).toString() === piece)).toBe(true);
    expect([...linesOf(found)]).toEqual(whole.split('\n'));
  });
  it('can be read more than once', () => {
    const text = new TextPieces(place.path(place.write('f', whole)), 5);
    const [first] = text;
    expect([first, [...text].join('')]).toEqual(['naïv', whole]);
  });
  it.each([
    ['an invalid byte', bytes('ab\n\ufffdc', 0xff, 'd'), 'f:2:3: the byte 0xff is not valid UTF-8'],
    ['half a character at the end', bytes('abcdef\ng', 0xc3), 'f:2:2: the byte 0xc3 is not valid UTF-8'],
  ])('with %s is rejected with a position', (_, given, message) =>
    expect(() => pieces(given, 4)).toThrow(expect.objectContaining({ message: expect.stringContaining(message) })),
  );
  it.each([1, 2, 3, 5, 6, 7])('of %i bytes locates an invalid byte beside the end of a chunk', (size) => {
    expect(() => pieces(bytes('a\n🙈', 0x80, 'b'), size)).toThrow('f:2:3: the byte 0x80 is not');
    expect(() => pieces(bytes('a\n€€', 0xf0, 0x9f, 0x99, 'b'), size)).toThrow('f:2:3: the byte 0xf0 is not');
  });
  it('must exist', () => expect(() => [...new TextPieces(place.path('none'))]).toThrow(/no such file/));
});
