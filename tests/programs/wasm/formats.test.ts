import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import { codeVersion } from '../../../host/input/loading/code-version.js';
import { definePrograms } from '../../../host/api/runtime.js';
import { ByteReader, leb128 } from '../../../programs/wasm/binary/byte-reader.js';
import { dwarfLines } from '../../../programs/wasm/binary/dwarf-lines.js';
import { WasmBinary } from '../../../programs/wasm/binary/wasm-binary.js';
import { goPanicIn } from '../../../programs/wasm/go/go-panic.js';
import { LineTable } from '../../../programs/wasm/go/line-table.js';
import { readableName, rustPanicIn } from '../../../programs/wasm/rust/rust-panic.js';
import { folderWith } from '../programs.js';
import { GO_NODE, RUST_NODE } from './probes.js';
import { checkProperty } from '../../check-property.js';

afterEach(() => vi.unstubAllEnvs());

const sized = (...bytes: number[]) => [...leb128(bytes.length), ...bytes];
const name = (text: string) => sized(...Buffer.from(text));
const words = (...values: number[]) => [...Buffer.from(Uint32Array.from(values).buffer)];

/** A module with one imported function, one empty function and one page of memory. */
function moduleWith({ from = 'wasi_snapshot_preview1', field = 'sched_yield', start = '_start' } = {}) {
  return Buffer.from([
    ...Buffer.from('\0asm\x01\0\0\0'),
    1,
    ...sized(1, 0x60, 0, 0),
    2,
    ...sized(1, ...name(from), ...name(field), 0, 0),
    3,
    ...sized(1, 0),
    5,
    ...sized(1, 0, 1),
    7,
    ...sized(2, ...name(start), 0, 1, ...name('memory'), 2, 0),
    10,
    ...sized(1, ...sized(0, 1, 0x0b)),
    0,
    ...sized(...name('name'), 1, ...sized(1, 1, ...name('main'))),
  ]);
}

const LINE_HEADER = [
  1,
  1,
  1,
  0xfb,
  14,
  13,
  0,
  1,
  1,
  1,
  1,
  0,
  0,
  0,
  1,
  0,
  0,
  1,
  ...Buffer.from('src\0\0a.rs\0\x01\0\0\0'),
];
// Set the address to 16, add 9 to the line, copy; add 2 to the address and 1 to the line; add 3 to the address, and end.
const LINE_PROGRAM = [0, 5, 2, ...words(16), 3, 9, 1, 13 + 2 * 14 + 6, 2, 3, 0, 1, 1];
const LINE_UNIT = [4, 0, ...words(LINE_HEADER.length), ...LINE_HEADER, ...LINE_PROGRAM];
const DEBUG_LINE = Buffer.from([...words(LINE_UNIT.length), ...LINE_UNIT]);

// A return address in block 1 of function 4096, and a line table with that function.
const GO_MEMORY = Buffer.from([
  ...words(0x1000_0001, 0),
  ...words(0xffff_fff1, 0x0801_0000, 1, 0, 1, 0, 0, 0, 72, 0, 76, 0, 80, 0, 84, 0, 92, 0),
  ...Buffer.from('f\0\0\0'),
  ...words(0),
  ...Buffer.from('a\0\0\0'),
  0,
  2,
  5,
  0,
  16,
  5,
  0,
  0,
  ...words(4096, 8, 4096, 0, 0, 0, 1, 1, 4, 0, 0),
]);
const goCallers = (memory: Buffer) =>
  new LineTable(memory).callers(new DataView(memory.buffer, memory.byteOffset, memory.length), 0, 5);

it('reads the numbers that it writes', async () => {
  const property = fc.property(fc.nat(), (value) => new ByteReader(Buffer.from(leb128(value))).unsigned() === value);
  await fc.assert(property, { seed: 1 });
  expect(new ByteReader(Buffer.of(0xc0, 0xbb, 0x78)).signed()).toBe(-123_456);
});

it('edits a module', () => {
  const binary = new WasmBinary(moduleWith());
  expect([binary.toBytes(), binary.functionNames()]).toEqual([moduleWith(), new Map([[1, 'main']])]);
  binary.disable(1);
  binary.limitMemory(2);
  binary.addExport('again', 'function', 1);
  const imports = { wasi_snapshot_preview1: { sched_yield() {} } };
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(binary.toBytes()), imports);
  expect(exports.again).toThrow('unreachable');
  expect(exports.memory.grow(1)).toBe(1);
  expect(() => exports.memory.grow(1)).toThrow(RangeError);
});

it('reads line tables', () => {
  const rows = dwarfLines(DEBUG_LINE).map(({ address, file, line }) => `${address} ${file}:${line}`);
  expect(rows).toEqual(['16 src/a.rs:10', '18 src/a.rs:11', '21 src/a.rs:0']);
  expect(goCallers(GO_MEMORY)).toEqual([{ function: 'f', file: 'a', line: 7, frameBytes: 8 }]);
});

it.each<[string, Buffer, (bytes: Buffer) => unknown]>([
  ['module', moduleWith(), (bytes) => new WasmBinary(bytes).functionNames()],
  ['DWARF table', DEBUG_LINE, dwarfLines],
  ['Go table', GO_MEMORY, goCallers],
])('reads a damaged %s, or throws a RangeError', async (_, sample, read) => {
  const changes = fc.array(fc.tuple(fc.nat(sample.length - 1), fc.nat(255)), { maxLength: 4 });
  const property = fc.property(changes, fc.nat(3), (edits, cut) => {
    const bytes = Buffer.from(sample);
    for (const [offset, value] of edits) bytes[offset] = value;
    try {
      return read(bytes.subarray(0, bytes.length - cut)) !== undefined;
    } catch (error) {
      return error instanceof RangeError;
    }
  });
  expect((await checkProperty(property, { seed: 1, numRuns: 500 })).counterexample).toBeNull();
});

it('finds a panic after any other output', async () => {
  const frames = [{ file: 'src/a b.rs', line: 3 }];
  const property = fc.property(fc.string(), (log) => {
    for (const text of [
      `'it's\nbad', src/a b.rs:3:5\nnote: run with\n`,
      `src/a b.rs:3:5:\nit's\nbad\nnote: run with\n`,
    ])
      expect(rustPanicIn(`${log}thread 'main' panicked at ${text}`)).toMatchObject({ message: "it's bad", frames });
    expect(
      goPanicIn(`${log}panic: bad\n\ngoroutine 7 [running]:\nmain.(*T).f(0x1, {0x2})\n\ta.go:3 +0x2\n`),
    ).toMatchObject({
      message: 'bad',
      frames: [{ function: 'main.(*T).f', file: 'a.go', line: 3 }],
    });
    expect([rustPanicIn(log), goPanicIn(log)]).toEqual([undefined, undefined]);
    expect(readableName(`_ZN4node6handle17h0123456789abcdefE${log}`)).toBe('handle');
  });
  await fc.assert(property, { seed: 1 });
});

function fileWith(bytes: Buffer): string {
  const file = join(folderWith({}), 'node.wasm');
  writeFileSync(file, bytes);
  return file;
}

it.each([
  ['it is not a valid module', moduleWith().subarray(0, 30)],
  ['it imports gojs.debug, which is not in WASI preview 1', moduleWith({ from: 'gojs', field: 'debug' })],
  ['it uses threads', moduleWith({ from: 'wasi', field: 'thread-spawn' })],
  ['it does not export _start', moduleWith({ start: '_initialize' })],
])('refuses a module because %s', (reason, bytes) => {
  expect(() => definePrograms({ programs: fileWith(bytes) })).toThrow(`node.wasm: ${reason}`);
});

it('gives the install command of a missing tool', () => {
  vi.stubEnv('PATH', folderWith({}));
  vi.stubEnv('XDG_CACHE_HOME', folderWith({}));
  const hints = {
    [GO_NODE]: 'conda install -c conda-forge go-nocgo=1.26',
    [RUST_NODE]: 'apt install cargo',
    [fileWith(moduleWith())]: 'binaryen',
  };
  for (const [programs, hint] of Object.entries(hints))
    expect(() => definePrograms({ programs })).toThrow(
      expect.objectContaining({ hint: expect.stringContaining(hint) }),
    );
});

it('notices a change to any byte of a module', () => {
  expect(codeVersion(fileWith(Buffer.of(0x80)))).not.toBe(codeVersion(fileWith(Buffer.of(0x81))));
});
