import type { SimulatedProcess } from '../process/simulated-process.js';
import { attributeOperations } from './attribute-operations.js';
import { Descriptors } from './descriptors.js';
import { DIRECTORY_OPERATIONS } from './directory-operations.js';
import { FILE_OPERATIONS, type Transfer } from './file-operations.js';
import { runAsPromise, type Task } from './task.js';

type Operation = (files: Descriptors, ...args: unknown[]) => Task<unknown>;

/** The operations that return a `Transfer`, with the names that its two parts have in the result of a promise. */
export const TRANSFERS: Readonly<Record<string, readonly [count: string, buffer: string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

let table: Readonly<Record<string, Operation>> | undefined;

/** Returns the operations that exist in synchronous, callback and promise forms, by name. */
export function operations(): Readonly<Record<string, Operation>> {
  return (table ??= { ...FILE_OPERATIONS, ...DIRECTORY_OPERATIONS, ...attributeOperations() });
}

/** Use it as `process.local(descriptors)`. A process that loads `node:fs` but never calls it gets no disk. */
export function descriptors(process: SimulatedProcess): Descriptors {
  return new Descriptors(process);
}

export function createTask(process: SimulatedProcess, name: string, args: readonly unknown[]): Task<unknown> {
  return operations()[name]!(process.local(descriptors), ...args);
}

/** Runs the promise form of an operation. */
export async function promised(process: SimulatedProcess, name: string, args: readonly unknown[]): Promise<unknown> {
  const result = await runAsPromise(process, createTask(process, name, args));
  const keys = TRANSFERS[name];
  if (keys === undefined) return result;
  const [count, buffer] = result as Transfer;
  return { [keys[0]]: count, [keys[1]]: buffer };
}
