import util from 'node:util';
import { getOrInsert } from '../../../base/maps.js';
import { urlOf } from '../loader/registered-hooks.js';
import { esModuleFiles, programFrames } from '../process/call-site.js';
import type { SimulatedProcess } from '../process/simulated-process.js';

const DEFAULT_FRAMES = 10;

/** V8's numbers depend on what the thread has compiled before, so each process numbers its own files. */
const scriptIds = (): Map<string, string> => new Map();

/** Implements `util.getCallSites`. As in a stack trace, only the frames of program code appear. */
export function callSites(process: SimulatedProcess, args: readonly unknown[]): util.CallSiteObject[] {
  // Node's function checks the arguments.
  Reflect.apply(util.getCallSites, util, args);
  const ids = process.local(scriptIds);
  return programFrames(false)
    .slice(0, typeof args[0] === 'number' ? args[0] : DEFAULT_FRAMES)
    .map(({ function: functionName = '', file, line, column }) => ({
      functionName,
      scriptId: getOrInsert(ids, file, () => String(ids.size + 1)),
      scriptName: esModuleFiles.has(file) ? urlOf(file) : file,
      lineNumber: line,
      column,
      columnNumber: column,
    }));
}
