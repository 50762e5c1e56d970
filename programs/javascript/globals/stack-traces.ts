import { programFileOf } from '../process/call-site.js';
import { running } from '../process/simulated-process.js';
import { compilerOutputs, sourcePosition } from '../process/source-positions.js';
import { patchValue, type Patch } from './patch.js';

/** The length of a stack trace, as in Node. */
const FRAMES_MAX = 10;
/** The number of frames that V8 collects, which includes those that are left out. */
const COLLECTED_MAX = 40;

/**
 * Leaves only program code in stack traces. The other frames differ between versions of Node and between the engine's
 * execution modes, so a program that sends a stack trace would not repeat its run.
 */
export function stackTracePatches(): Patch[] {
  // A package such as source-map-support may have removed Node's formatter.
  if (typeof Error.prepareStackTrace !== 'function') return [];
  return [
    patchValue(Error, 'stackTraceLimit', () => COLLECTED_MAX),
    patchValue(Error, 'prepareStackTrace', (found) => (error: unknown, sites: readonly NodeJS.CallSite[]) => {
      const original = found as (error: unknown, sites: readonly NodeJS.CallSite[]) => string;
      // V8 formats a stack on first use, which for an uncaught exception is after the step.
      if (running.process === null && !sites.some((site) => compilerOutputs.has(site.getFileName() ?? '')))
        return original(error, sites);
      const shown = sites.filter((site) => programFileOf(site) !== undefined).slice(0, FRAMES_MAX);
      return [original(error, []), ...shown.flatMap((site) => describe(site) ?? [])].join('\n    at ');
    }),
  ];
}

/** V8's own text for a frame varies between versions, which would change digests. */
function describe(site: NodeJS.CallSite): string | undefined {
  const at = sourcePosition(site.getFileName()!, site.getLineNumber()!, site.getColumnNumber()!);
  if (at === undefined) return undefined;
  const prefix = site.isAsync() ? 'async ' : site.isConstructor() ? 'new ' : '';
  const position = `${site.getFileName()}:${at.line}:${at.column}`;
  const name = site.getFunctionName();
  return prefix + (name ? `${name} (${position})` : position);
}
