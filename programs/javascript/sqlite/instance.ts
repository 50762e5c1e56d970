import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Instance, Module, WASM_PAGE_BYTES } from '../../system/web-assembly-api.js';
import { withinLimit } from '../globals/web-assembly.js';
import { outsideProcess, type SimulatedProcess } from '../process/simulated-process.js';
import type { CApi } from './c-api.js';
import { Heap } from './heap.js';
import { systemCalls, type Imports } from './system-calls.js';

interface Exports {
  readonly __indirect_function_table: {
    readonly length: number;
    grow(count: number): number;
    set(index: number, value: unknown): void;
  };
  __wasm_call_ctors(): void;
  emscripten_builtin_memalign(alignment: number, length: number): number;
  emscripten_stack_get_current(): number;
  _emscripten_stack_restore(pointer: number): void;
}

interface User {
  readonly process: { refuse(what: string, advice: string): Error };
  readonly calls: Imports;
}

const PREFIX = 'sqlite3_';
const IDLE_MAX = 8;

let compiled: object | undefined;
/** The memory of a new instance, without the zeros at its end. */
let initialBytes: Buffer | undefined;
let zeroPage: Buffer | undefined;
const idle: SqliteInstance[] = [];

/** Lends an instance to a process until the process ends. Resetting one is much faster than creating another. */
export function borrowInstance(process: SimulatedProcess): SqliteInstance {
  const instance = idle.pop() ?? withinLimit(() => new SqliteInstance());
  instance.start(process);
  process.onDispose(() => {
    instance.stop();
    // A memory cannot shrink.
    if (!instance.heap.hasGrown && idle.length < IDLE_MAX) idle.push(instance);
  });
  return instance;
}

/** An instance of the SQLite project's WebAssembly build. Its whole state is its memory, stack pointer and table. */
export class SqliteInstance {
  readonly heap = new Heap();
  readonly c: CApi;
  private readonly exports: Exports;
  private readonly initialStackPointer: number;
  private readonly initialTableLength: number;
  private tableLength: number;
  private user: User | null = null;

  constructor() {
    compiled ??= outsideProcess(() => new Module(readFileSync(binaryFile())));
    const forward =
      (name: string) =>
      (...args: never[]): unknown => {
        const { process, calls } = this.user!;
        if (name in calls) return calls[name]!(...args);
        throw process.refuse(`the system call ${name} in SQLite`, "use SQLite's default VFS and locking");
      };
    const calls = Module.imports(compiled).map(({ name }) => [name, forward(name)] as const);
    const imports = { ...Object.fromEntries(calls), memory: this.heap.memory };
    const { exports } = new Instance<Exports & Record<string, unknown>>(compiled, {
      env: imports,
      wasi_snapshot_preview1: imports,
    });
    const functions = Object.entries(exports).filter(([name]) => name.startsWith(PREFIX));
    this.c = Object.fromEntries(functions.map(([name, value]) => [name.slice(PREFIX.length), value])) as CApi;
    this.exports = exports;
    this.initialStackPointer = exports.emscripten_stack_get_current();
    this.tableLength = this.initialTableLength = exports.__indirect_function_table.length;
    initialBytes ??= Buffer.from(this.heap.bytes.subarray(0, usedLength(this.heap.bytes)));
  }

  start(process: SimulatedProcess): void {
    const { heap, exports } = this;
    const allocatePages = (length: number): number => exports.emscripten_builtin_memalign(WASM_PAGE_BYTES, length);
    this.reset({ process, calls: systemCalls(process, heap, allocatePages) });
  }

  reset(user: User): void {
    const { heap, exports } = this;
    this.user = user;
    // Most pages have never been written, and reading those is much faster than clearing them.
    heap.bytes.fill(0, initialBytes!.length, usedLength(heap.bytes)).set(initialBytes!);
    exports._emscripten_stack_restore(this.initialStackPointer);
    exports.__wasm_call_ctors();
  }

  /** Drops every reference to the process. */
  stop(): void {
    this.user = null;
    while (this.tableLength > this.initialTableLength)
      this.exports.__indirect_function_table.set(--this.tableLength, null);
  }

  /** Returns a C function pointer. All parameters, and the result if there is one, are 32-bit integers. */
  pointerTo(callback: (...args: number[]) => number | void, parameterCount: number, hasResult = false): number {
    const table = this.exports.__indirect_function_table;
    if (table.length === this.tableLength) table.grow(1);
    table.set(
      this.tableLength,
      new Instance<Record<string, unknown>>(adapter(parameterCount, hasResult), { e: { f: callback } }).exports['f'],
    );
    return this.tableLength++;
  }
}

/** The build copies the binary next to this code. Users do not install the rest of its package. */
function binaryFile(): URL | string {
  const copy = new URL('sqlite3.wasm', import.meta.url);
  return existsSync(copy) ? copy : createRequire(import.meta.url).resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm');
}

/** Returns the length of a memory without the pages of zeros at its end. */
function usedLength(bytes: Buffer): number {
  zeroPage ??= Buffer.alloc(WASM_PAGE_BYTES);
  let end = bytes.length;
  while (zeroPage.equals(bytes.subarray(end - WASM_PAGE_BYTES, end))) end -= WASM_PAGE_BYTES;
  return end;
}

const adapters = new Map<string, object>();

/** A table holds only WebAssembly functions. This module makes one, by importing `e.f` and exporting it as `f`. */
function adapter(parameterCount: number, hasResult: boolean): object {
  const key = `${parameterCount} ${hasResult}`;
  let module = adapters.get(key);
  if (module !== undefined) return module;
  const integers = (count: number): number[] => [count, ...Array<number>(count).fill(0x7f)];
  const section = (id: number, ...entry: number[]): number[] => [id, entry.length + 1, 1, ...entry];
  const [e, f] = Buffer.from('ef');
  const bytes = Uint8Array.of(
    ...Buffer.from('\0asm\x01\0\0\0'),
    ...section(1, 0x60, ...integers(parameterCount), ...integers(Number(hasResult))),
    ...section(2, 1, e!, 1, f!, 0, 0),
    ...section(7, 1, f!, 0, 0),
  );
  adapters.set(key, (module = outsideProcess(() => new Module(bytes))));
  return module;
}
