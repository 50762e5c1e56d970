import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Instance, Module } from '../../../programs/system/web-assembly-api.js';
import { leb128 } from '../../../programs/wasm/binary/byte-reader.js';
import { OPCODE, overwriteUnsigned } from '../../../programs/wasm/binary/instructions.js';
import { useDirectJumps } from '../../../programs/wasm/go/direct-jumps.js';

const { block, br, brIf, call, end, globalGet, i32Const, localSet, loop, nop } = OPCODE;
const [UNREACHABLE, BR_TABLE, RETURN, DROP, LOCAL_GET, SIGN_EXTEND, SIMD] = [0, 0x0e, 0x0f, 0x1a, 0x20, 0xc0, 0xfd];
const [VOID, I32] = [0x40, 0x7f];
/** The indices of the imports. Both record a segment, and return the test's next answer. */
const [VISIT, DEFER_RETURN] = [0, 1];
const LAST = 5;

const visit = (segment: number, callee = VISIT) => [i32Const, segment, call, callee];
const jumpIf = (from: number, to: number) => [
  ...visit(from),
  ...[OPCODE.if, VOID, i32Const, to, localSet, 0, br, 1 + LAST - from, end],
];
const callOrUnwind = (segment: number) => [...visit(segment), brIf, LAST - segment + 1];

/** A function as Go's compiler writes it. It can resume at 1, after a call at 2, and for a `recover` at 5. */
function goFunction(extra: readonly number[] = []) {
  const segments = [
    jumpIf(0, 3),
    callOrUnwind(1),
    jumpIf(2, 4),
    jumpIf(3, 1),
    jumpIf(4, 5),
    [...visit(5, DEFER_RETURN), ...extra, DROP, i32Const, 0, RETURN],
  ];
  return Buffer.from([
    ...[1, 1, I32, globalGet, 0, localSet, 1, block, VOID, loop, VOID],
    ...segments.flatMap(() => [block, VOID]),
    ...[LOCAL_GET, 0, BR_TABLE, LAST, ...segments.keys(), end],
    ...segments.flatMap((code) => [...code, end]),
    ...[UNREACHABLE, end, i32Const, 1, end],
  ]);
}

function edited(code: Buffer) {
  useDirectJumps(code, DEFER_RETURN);
  return code;
}

function visitedSegments(code: Buffer, start: number, answers: readonly boolean[]) {
  const sized = (...bytes: number[]) => [...leb128(bytes.length), ...bytes];
  const name = sized(...Buffer.from('f'));
  const imported = [...name, ...name, 0, 0];
  const bytes = Buffer.from([
    ...Buffer.from('\0asm\x01\0\0\0'),
    ...[1, ...sized(1, 0x60, 1, I32, 1, I32)],
    ...[2, ...sized(2, ...imported, ...imported)],
    ...[3, ...sized(1, 0)],
    ...[6, ...sized(1, I32, 1, i32Const, 0, end)],
    ...[7, ...sized(1, ...name, 0, 2)],
    ...[10, ...sized(1, ...sized(...code))],
  ]);
  const visited: number[] = [];
  const record = (segment: number) => Number(answers[visited.push(segment) - 1] ?? false);
  const { exports } = new Instance<{ f(pc: number): number }>(new Module(bytes), { f: { f: record } });
  return { isUnwinding: exports.f(start) === 1, visited };
}

it('keeps every path from the points at which a function can start or resume', async () => {
  const [original, direct] = [goFunction([SIGN_EXTEND]), edited(goFunction([SIGN_EXTEND]))];
  await fc.assert(
    fc.property(fc.constantFrom(0, 1, 2, 5), fc.array(fc.boolean()), (start, answers) => {
      expect(visitedSegments(direct, start, answers)).toEqual(visitedSegments(original, start, answers));
    }),
    { seed: 1 },
  );
});

it('replaces the forward jumps, and removes their targets from the table', () => {
  const code = edited(goFunction());
  const skipsTwoSegments = [...visit(0), OPCODE.if, VOID, nop, nop, nop, nop, br, 3, end];
  expect(code.includes(Buffer.from(skipsTwoSegments))).toBe(true);
  expect(code.includes(Buffer.from(jumpIf(3, 1)))).toBe(true);
  expect(code.includes(Buffer.from([BR_TABLE, LAST, 0, 1, 2, 0, 0, 5]))).toBe(true);
});

it('leaves a function with an unknown instruction alone', () => {
  expect(edited(goFunction([SIMD, 15]))).toEqual(goFunction([SIMD, 15]));
});

it('pads a smaller number to the length of the one that it replaces', () => {
  const code = Buffer.from([...leb128(300), end]);
  overwriteUnsigned(code, 0, 5);
  expect([...code]).toEqual([128 + 5, 0, end]);
});
