import { processObject } from '../../globals/process-globals.js';
import type { SimulatedProcess } from '../../process/simulated-process.js';
import { hasRegisteredCompiler } from '../compiler-stand-ins.js';

/** Records how a process was started. It is undefined for a shell. */
const start = (): { isPlain?: boolean } => ({});

/** @param isPlain true for the command `node` without a loader */
export function noteStart(process: SimulatedProcess, isPlain: boolean): void {
  process.local(start).isPlain = isPlain && !hasCompilingAncestor(process);
}

/** True if a process runs TypeScript as Node itself does, and false if it runs it as tsc or tsx would. */
export function isPlainNode(process: SimulatedProcess): boolean {
  return process.main.local(start).isPlain === true && !hasRegisteredCompiler(process.local(processObject));
}

/** tsx and ts-node pass themselves on to children in flags, which their simulated processes do not have. */
function hasCompilingAncestor({ root, parentPid }: SimulatedProcess): boolean {
  const parent = [root, ...root.descendants].find(({ pid }) => pid === parentPid);
  if (parent === undefined) return false;
  return parent.local(start).isPlain === undefined ? hasCompilingAncestor(parent) : !isPlainNode(parent);
}
