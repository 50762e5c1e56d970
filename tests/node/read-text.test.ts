import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readText } from '../../node/files/files.js';
import { linesOf, TextPieces } from '../../node/files/text-pieces.js';
import { gunzipped } from '../../node/files/compression.js';
import { UsageError } from '../../engine/index.js';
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

describe('a text', () => {
  it('in UTF-8 is read, the sign for what is no text among it', () =>
    expect(read('naïve 🙈 \ufffd\n')).toBe('naïve 🙈 \ufffd\n'));
  it.each([
    ['a byte that is none', bytes('ab\n\ufffdc', 0xff, 'd'), 'f:2:3: the byte 0xff is no UTF-8'],
    ['half a character at the end', bytes('ab', 0xc3), 'f:1:3: the byte 0xc3 is no UTF-8'],
    ['Latin-1', bytes('na', 0xef, 've'), 'f:1:3: the byte 0xef is no UTF-8'],
    [
      'half a character of UTF-16',
      bytes(0xff, 0xfe, 'abc'),
      'f begins with the byte-order mark of UTF-16, and is none',
    ],
  ])('with %s is refused with its place', (_, given, message) => expect(read(given)).toBe(message));
  const utf16 = Buffer.from('\ufeffnaïve 🙈\n', 'utf16le');
  it.each([
    ['PowerShell', utf16],
    ['big-endian machines', Buffer.from(utf16).swap16()],
  ])('in UTF-16 is read as %s write it, whole and in pieces', (_, content) => {
    expect(read(content)).toBe('\ufeffnaïve 🙈\n');
    for (const size of [1, 3, 4, 1_000])
      expect([...new TextPieces(place.path('f'), size)].join('')).toBe('\ufeffnaïve 🙈\n');
  });
  it('is no folder', () => expect(() => readText(place.folder)).toThrow(/cannot read .*: it is a folder/));
});

describe('a gzip file', () => {
  const text = 'naïve 🙈\n'.repeat(200_000);
  const packed = gzipSync(text);
  const pieces = (name: string, content: Uint8Array): string => {
    place.write(name, content);
    return [...new TextPieces(place.path(name))].join('');
  };
  it('is read as what it holds, whatever it is called', () => {
    expect(pieces('h.jsonl.gz', packed)).toBe(text);
    expect(pieces('h.jsonl', packed)).toBe(text);
    expect(pieces('utf16.gz', gzipSync(Buffer.from('\ufeffnaïve', 'utf16le')))).toBe('\ufeffnaïve');
  });
  it.each([
    ['cut off', packed.subarray(0, 1_000), /f is cut off: its gzip data end too early/],
    ['damaged', bytes(0x1f, 0x8b, 'no gzip at all'), /f is damaged: its gzip data make no sense/],
    ['of another kind', bytes('PK\u0003\u0004 and more'), /f is compressed with zip/],
    ['of no text', gzipSync(bytes('a', 0xff)), /f:1:2: the byte 0xff is no UTF-8/],
  ])('%s is refused as such', (_, content, message) => expect(() => pieces('f', content)).toThrow(message));
  it('is held to what may be read when it is unpacked', () => {
    expect(gunzipped('f', packed, Buffer.byteLength(text)).toString()).toBe(text);
    expect(() => gunzipped('f', packed, Buffer.byteLength(text) - 1)).toThrow(/f holds more than \d+ bytes/);
  });
  it('is read from standard input, too', async () => {
    const read = (type: string): string => `{"process":0,"type":"${type}","f":"read","value":null}\n`;
    const history = gzipSync(read('invoke') + read('ok'));
    const { status, stdout } = await place.run(['check', '-', '--model', 'register'], { input: history });
    expect([status, stdout]).toEqual([0, expect.stringContaining('linearizable')]);
  });
});

it('files are of the kind that their names say, in capitals too', async () => {
  const clients = 'clients: { count: 1, operations: [{ request: read }] }';
  place.write('MINE.YAML', `name: mine\nsummary: Short.\nprotocol: quorum\nnodes: 3\nuntil: 1s\n${clients}\n`);
  expect((await place.run(['run', 'MINE.YAML', '--history', 'H.EDN'])).status).toBe(0);
  expect(readText(place.path('H.EDN'))).toMatch(/^\{:index 0,/);
});

describe('a text that is read in pieces', () => {
  const whole = 'naïve 🙈 \ufffd\nsecond €\r\n\nlast';
  const pieces = (content: string | Uint8Array, size: number): string[] => [
    ...new TextPieces(place.path(place.write('f', content)), size),
  ];
  it.each([4, 5, 7, 1_000])('of %i bytes is the same, and none cuts a character', (size) => {
    const found = pieces(whole, size);
    expect(found.join('')).toBe(whole);
    expect(found.every((piece) => Buffer.from(piece).toString() === piece)).toBe(true);
    expect([...linesOf(found)]).toEqual(whole.split('\n'));
  });
  it('is read again as often as asked for', () => {
    const text = new TextPieces(place.path(place.write('f', whole)), 4);
    const [first] = text;
    expect([first, [...text].join('')]).toEqual(['naï', whole]);
  });
  it.each([
    ['a byte that is none', bytes('ab\n\ufffdc', 0xff, 'd'), 'f:2:3: the byte 0xff is no UTF-8'],
    ['half a character at the end', bytes('abcdef\ng', 0xc3), 'f:2:2: the byte 0xc3 is no UTF-8'],
  ])('with %s is refused with its place', (_, given, message) =>
    expect(() => pieces(given, 4)).toThrow(expect.objectContaining({ message: expect.stringContaining(message) })),
  );
  it('has to be there', () => expect(() => [...new TextPieces(place.path('none'))]).toThrow(/there is no such file/));
});
