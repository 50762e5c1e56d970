// Go compiles a function to a `br_table` that jumps to one of its resume points: the start of each basic block, and the
// return from each call. Probes at those points change only the module's code, and not its memory, so a probed module
// repeats a run exactly. Probes in the source would move the heap.

import { ByteReader, leb128 } from '../../binary/byte-reader.js';

/** The opcodes of the WebAssembly Core Specification, section 5.4. */
const OP = { block: 0x02, loop: 0x03, if: 0x04, end: 0x0b, brTable: 0x0e, call: 0x10, drop: 0x1a, i32Const: 0x41 };
const PREFIX = 0xfc;
/** The number of LEB128 immediates of `memory.copy` and `memory.fill`. Go's other prefixed opcodes have none. */
const PREFIXED_IMMEDIATES: Readonly<Record<number, number>> = { 10: 2, 11: 1 };
const FLOAT_BYTES: Readonly<Record<number, number>> = { 0x43: 4, 0x44: 8 };
/** The ranges of opcodes that have LEB128 immediates, and the number of those. */
const IMMEDIATES = [
  { first: 0x02, last: 0x04, count: 1 }, // block, loop, if
  { first: 0x0c, last: 0x0d, count: 1 }, // br, br_if
  { first: 0x10, last: 0x10, count: 1 }, // call
  { first: 0x11, last: 0x11, count: 2 }, // call_indirect
  { first: 0x20, last: 0x24, count: 1 }, // locals and globals
  { first: 0x28, last: 0x3e, count: 2 }, // loads and stores
  { first: 0x3f, last: 0x42, count: 1 }, // memory.size, memory.grow and integer constants
];

/**
 * Returns a function's code with a call of `probe(0, id)` at each resume point that has an id.
 *
 * @param probe the index of a function with two 32-bit parameters and a result
 * @param idOf gets the last program counter before the next resume point, relative to the function
 */
export function withBlockProbes(body: Buffer, probe: number, idOf: (pc: number) => number | undefined): Buffer {
  const { offsets, table } = resumePointsOf(body);
  const callAt = (point: number): number[] => {
    const id = idOf(table.lastIndexOf(point));
    return id === undefined ? [] : [OP.i32Const, 0, OP.i32Const, ...signed(id), OP.call, ...leb128(probe), OP.drop];
  };
  const parts = offsets.flatMap((offset, point) => [
    body.subarray(offsets[point - 1] ?? 0, offset),
    Buffer.from(callAt(point)),
  ]);
  return Buffer.concat([...parts, body.subarray(offsets.at(-1) ?? 0)]);
}

/** Returns the offsets of the resume points, and the point of each program counter. */
function resumePointsOf(body: Buffer): { readonly offsets: number[]; readonly table: number[] } {
  const reader = new ByteReader(body);
  reader.list(() => [reader.unsigned(), reader.byte()]);
  const offsets: number[] = [];
  let table: number[] = [];
  /** The number of open blocks that have begun since the first `br_table`. */
  let depth = 0;
  while (!reader.isAtEnd && offsets.length <= (table.at(-1) ?? 0)) {
    const opcode = reader.byte();
    const targets = skipImmediates(reader, opcode);
    if (table.length === 0) table = targets;
    else if (opcode === OP.block || opcode === OP.loop || opcode === OP.if) depth++;
    else if (opcode === OP.end && depth > 0) depth--;
    else if (opcode === OP.end) offsets.push(reader.offset);
  }
  return { offsets, table };
}

/** Returns the targets if the instruction is a `br_table`. */
function skipImmediates(reader: ByteReader, opcode: number): number[] {
  if (opcode === OP.brTable) return [...reader.list(() => reader.unsigned()), reader.unsigned()];
  const count =
    opcode === PREFIX
      ? PREFIXED_IMMEDIATES[reader.unsigned()]
      : IMMEDIATES.find(({ first, last }) => opcode >= first && opcode <= last)?.count;
  for (let i = 0; i < (count ?? 0); i++) reader.unsigned();
  reader.take(FLOAT_BYTES[opcode] ?? 0);
  return [];
}

/** Encodes a number ≥ 0 as a signed LEB128, whose last byte must not have the sign bit. */
function signed(value: number): number[] {
  return value < 64 ? [value] : [(value & 127) | 128, ...signed(value >>> 7)];
}
